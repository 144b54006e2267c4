namespace OrleansMl.Labeling.Manual;

/// <summary>Keeps the most recently used items by name. Thread-safe.</summary>
internal sealed class RecentItems<T>(int capacity)
    where T : class
{
    private readonly OrderedDictionary<string, T> _items = [];

    /// <summary>Returns a name's item, after replacing one that is missing or no longer valid.</summary>
    public T Get(string name, Func<T, bool> isValid, Func<T> create)
    {
        lock (_items)
        {
            if (!_items.Remove(name, out var item) || !isValid(item))
                item = create();
            if (_items.Count == capacity)
                _items.RemoveAt(0);
            _items[name] = item;
            return item;
        }
    }

    public void Clear()
    {
        lock (_items)
            _items.Clear();
    }
}
