using System.Globalization;

namespace OrleansMl.Services.Features;

/// <summary>Pins the versions that a resolution used, in order, so that repeating it uses the same ones.</summary>
/// <param name="known">The pins of the first resolution, or null if this is the first.</param>
internal sealed class FeaturePins(IReadOnlyList<string>? known = null)
{
    private readonly List<string> _nodeIds = [];

    /// <summary>Whether the view is loaded for online reads. These check shares on each request, so that sharing again takes effect at once.</summary>
    public bool IsForServing { get; init; }

    /// <summary>The lineage node IDs of the pinned versions.</summary>
    public IReadOnlyList<string> Things => _nodeIds;

    /// <summary>The next pinned version, or null to resolve the reference now.</summary>
    public int? Next =>
        known is null
            ? null
            : int.Parse(
                known[_nodeIds.Count][(known[_nodeIds.Count].LastIndexOf('@') + 1)..],
                CultureInfo.InvariantCulture
            );

    /// <summary>Records a resolved version.</summary>
    public void Add(string nodeId) => _nodeIds.Add(nodeId);
}
