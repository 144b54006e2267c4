namespace OrleansMl.Grains.Datasets;

/// <summary>One list per version, stored as slices of a common list of distinct items.</summary>
[GenerateSerializer]
[Alias("oml.SharedLists`1")]
internal sealed record SharedLists<T>
    where T : notnull
{
    [Id(0)]
    public T[] Items { get; init; } = [];

    /// <summary>The slices of each version, as alternating start and exclusive end indexes into <see cref="Items"/>.</summary>
    [Id(1)]
    public Dictionary<int, int[]> Slices { get; init; } = [];

    public T[] Get(int version) =>
        [
            .. Slices
                .GetValueOrDefault(version, [])
                .Chunk(2)
                .SelectMany(slice => Items[slice[0]..slice[1]]),
        ];

    /// <summary>Removes a version, and the items that only it had.</summary>
    public SharedLists<T> Without(int version)
    {
        if (!Slices.ContainsKey(version))
            return this;

        var others = Slices.Where(entry => entry.Key != version).ToList();
        var isUsed = new bool[Items.Length];
        foreach (var slice in others.SelectMany(entry => entry.Value.Chunk(2)))
            isUsed.AsSpan(slice[0]..slice[1]).Fill(true);

        var newIndex = new int[Items.Length + 1];
        for (var i = 0; i < Items.Length; i++)
            newIndex[i + 1] = newIndex[i] + (isUsed[i] ? 1 : 0);

        return new()
        {
            Items = [.. Items.Where((_, i) => isUsed[i])],
            Slices = others.ToDictionary(
                entry => entry.Key,
                entry => Array.ConvertAll(entry.Value, index => newIndex[index])
            ),
        };
    }
}
