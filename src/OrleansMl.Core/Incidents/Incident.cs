namespace OrleansMl.Core.Incidents;

/// <summary>A fault in a block of rows.</summary>
/// <param name="Columns">The positions of the affected columns.</param>
/// <param name="Fraction">The fraction of the rows that are affected.</param>
/// <param name="Description">A sentence without its final period.</param>
/// <param name="Replay">Applies the same fault to other rows, which are stored by column. It replaces the arrays that it changes.</param>
public sealed record Incident(
    IncidentCause Cause,
    IReadOnlyList<int> Columns,
    double Fraction,
    string Description,
    Action<double[][]> Replay
)
{
    /// <summary>Whether sound data practically never looks like this. Other incidents may be natural, so their effect decides.</summary>
    public bool IsCertain { get; init; }

    /// <summary>Whether it rests on a small factor alone, which a season can mimic in a block of few rows.</summary>
    public bool MayBeSeason { get; init; }

    /// <summary>The description with its final punctuation.</summary>
    public string Sentence => Description.EndsWith('?') ? Description : $"{Description}.";

    /// <summary>The value that gives the fault away, such as the placeholder or the shift; null if there is none.</summary>
    public double? Value { get; init; }

    /// <summary>Checks whether two causes can describe one fault, whose symptoms vary from block to block.</summary>
    public static bool AreAlike(IncidentCause first, IncidentCause second) =>
        FamilyOf(first) == FamilyOf(second);

    /// <summary>Combines incidents with one cause in several columns.</summary>
    public static Incident Combine(IReadOnlyList<Incident> incidents) =>
        incidents[0] with
        {
            Columns = [.. incidents.SelectMany(incident => incident.Columns)],
            Fraction = incidents.Max(incident => incident.Fraction),
            IsCertain = incidents.Any(incident => incident.IsCertain),
            Replay = rows =>
            {
                foreach (var incident in incidents)
                    incident.Replay(rows);
            },
        };

    private static IncidentCause FamilyOf(IncidentCause cause) =>
        cause switch
        {
            IncidentCause.MissingValues or IncidentCause.Placeholder or IncidentCause.Stuck =>
                cause,
            IncidentCause.RenamedCategories or IncidentCause.NewCategories =>
                IncidentCause.NewCategories,
            _ => IncidentCause.Jump,
        };
}
