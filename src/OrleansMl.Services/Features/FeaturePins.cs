namespace OrleansMl.Services.Features;

/// <summary>Which versions a resolution met, in its order; the same resolution again meets the same ones.</summary>
/// <param name="known">What it met the first time; null: this is the first.</param>
internal sealed class FeaturePins(IReadOnlyList<string>? known = null)
{
    private readonly List<string> _things = [];

    /// <summary>Whether the view is loaded for online reads. These check shares on each request, so that sharing again takes effect at once.</summary>
    public bool IsForServing { get; init; }

    /// <summary>The things by their names in lineages.</summary>
    public IReadOnlyList<string> Things => _things;

    /// <summary>The version that comes next; null: whichever is asked for now.</summary>
    public int? Next =>
        known is null
            ? null
            : int.Parse(known[_things.Count][(known[_things.Count].LastIndexOf('@') + 1)..]);

    /// <summary>Notes what was met.</summary>
    public void Add(string thing) => _things.Add(thing);
}
