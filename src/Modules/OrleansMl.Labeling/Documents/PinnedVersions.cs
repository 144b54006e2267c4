using System.Globalization;

namespace OrleansMl.Labeling.Documents;

/// <summary>Replays the versions in <see cref="ResolvedLabeling.GetInputs"/>, so that a task reads what it was submitted with.</summary>
internal sealed class PinnedVersions(IEnumerable<string> inputs)
{
    private readonly Queue<string> _inputs = new(inputs);

    /// <summary>Returns the next input's version; null if nothing is pinned.</summary>
    public int? Take() =>
        _inputs.TryDequeue(out var input)
            ? int.Parse(input.Split('@')[^1], CultureInfo.InvariantCulture)
            : null;
}
