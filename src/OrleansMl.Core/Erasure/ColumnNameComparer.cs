namespace OrleansMl.Core.Erasure;

/// <summary>
/// Ignores letter case and separators, because the column <c>customer_id</c> is <c>customerId</c> in a class's events. It runs for every
/// cell of an import, so it does not allocate.
/// </summary>
internal sealed class ColumnNameComparer : IEqualityComparer<string>
{
    private const string Separators = "_- ";

    public static ColumnNameComparer Instance { get; } = new();

    public bool Equals(string? x, string? y)
    {
        ReadOnlySpan<char> one = x;
        ReadOnlySpan<char> other = y;
        while (true)
        {
            one = one.TrimStart(Separators);
            other = other.TrimStart(Separators);
            if (one.IsEmpty || other.IsEmpty)
                return one.Length == other.Length;
            if (char.ToUpperInvariant(one[0]) != char.ToUpperInvariant(other[0]))
                return false;

            one = one[1..];
            other = other[1..];
        }
    }

    public int GetHashCode(string obj)
    {
        var hash = new HashCode();
        foreach (var letter in obj)
        {
            if (!Separators.Contains(letter, StringComparison.Ordinal))
                hash.Add(char.ToUpperInvariant(letter));
        }
        return hash.ToHashCode();
    }
}
