namespace OrleansMl.Core.Outcomes;

/// <summary>Why rows are held back.</summary>
/// <param name="Cause">A stable code, such as <c>placeholder</c> or <c>inverted_labels</c>.</param>
/// <param name="Message">One or more sentences.</param>
public sealed record HoldReason(string Cause, string Message)
{
    public const string RolledBack = "rolled_back";
    public const string UnknownLabels = "unknown_labels";

    /// <summary>Checks whether a cause puts the label in doubt, as <c>inverted_labels</c> does.</summary>
    public static bool ConcernsLabel(string? cause) =>
        cause?.EndsWith("_labels", StringComparison.Ordinal) is true;

    /// <summary>Whether sound rows practically never look like this.</summary>
    internal bool IsCertain { get; init; } = true;

    /// <summary>Whether a new season or a storm looks like this too, which also raises the loss.</summary>
    internal bool ResemblesDrift { get; init; }

    /// <summary>Whether all rows of the cycle show it together, even if some blocks alone do not.</summary>
    internal bool SpansCycle { get; init; }

    /// <summary>The columns at fault; empty if the labels are.</summary>
    public IReadOnlyList<string> Inputs { get; init; } = [];

    /// <summary>What an acceptance covers: the change of these inputs or of the labels, whose symptoms may vary.</summary>
    public IEnumerable<string> Subjects => Inputs.Count > 0 ? Inputs : [""];
}
