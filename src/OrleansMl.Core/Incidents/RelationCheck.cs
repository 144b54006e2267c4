namespace OrleansMl.Core.Incidents;

/// <summary>Finds the faults of a block that show only between its columns.</summary>
/// <remarks>
/// Two columns are swapped if each is now much nearer to the other's previous distribution than to its own. The other faults keep a column's
/// distribution, and are read from its agreement with the stable correlations of <see cref="BlockRelations"/>: a negative one is an inverted
/// flag, a rotated one a shifted hour, and one near 0 values in the wrong rows. Columns are removed greedily, the strongest evidence first, and
/// the agreement of the rest is computed again without them.
/// </remarks>
internal sealed class RelationCheck(
    IReadOnlyList<ColumnHistory> columns,
    IReadOnlyList<ColumnCheck> checks,
    BlockRelations relations,
    IReadOnlyList<ColumnMemory> memory,
    double[][] block
)
{
    // Each of two swapped columns is nearer to the other's earlier values than to its own, by this factor.
    private const double SwapFactor = 0.6;
    private const double MaxAgreement = 0.4;
    private const double MinAgreementGap = 0.25;
    private const double MinEvidence = 3.5;

    private readonly double[][] _correlations = relations.Correlate(block);

    /// <summary>Explains some of the columns' own incidents, and adds those that they do not show.</summary>
    public List<Incident> Complete(List<Incident> changes, IEnumerable<Incident> gaps)
    {
        List<Incident> incidents = [];
        HashSet<int> broken = [.. changes.Concat(gaps).SelectMany(incident => incident.Columns)];
        foreach (var change in changes)
        {
            if (incidents.Exists(incident => incident.Columns.Contains(change.Columns[0])))
                continue;

            var explained = FindSwap(change)
                ?? FindInversion(
                    change.Columns[0],
                    broken,
                    hasJumped: change.Cause is IncidentCause.Jump
                )
                ?? change;
            incidents.RemoveAll(incident => explained.Columns.Contains(incident.Columns[0]));
            incidents.Add(explained);
            broken.UnionWith(explained.Columns);
        }

        // The strongest evidence comes first, because a broken column also spoils the correlations of its partners.
        foreach (var column in Suspects(broken))
        {
            if (
                (FindShift(column, broken) ?? FindInversion(column, broken, hasJumped: false))
                is not { } incident
            )
                continue;
            incidents.Add(incident);
            broken.Add(column);
        }

        if (FindUnrelated(broken) is { } unrelated)
            incidents.Add(unrelated);
        return incidents;
    }

    private string NameOf(int column) => $"'{columns[column].Column.Name}'";

    private List<int> Suspects(HashSet<int> broken) =>
        [
            .. Enumerable
                .Range(0, columns.Count)
                .Where(column =>
                    !broken.Contains(column) && checks[column].Summary is { Distinct: > 1 }
                )
                .OrderByDescending(column =>
                    relations.Agree(_correlations, column, broken).Evidence
                ),
        ];

    private Incident? FindSwap(Incident change)
    {
        var first = change.Columns[0];
        if (columns[first].Column.IsCategory || checks[first].Summary is { Distinct: 1 })
            return null;

        var candidates = Enumerable
            .Range(0, columns.Count)
            .Where(other =>
                other != first
                && !columns[other].Column.IsCategory
                && checks[other].Summary is not null
            )
            .Select(other =>
                (Column: other, Ratio: Math.Max(Ratio(first, other), Ratio(other, first)))
            )
            .Where(other => other.Ratio < SwapFactor)
            .OrderBy(other => other.Ratio)
            .ToList();
        if (candidates is not [var (second, ratio), ..])
            return null;

        var text =
            $"{NameOf(first)} and {NameOf(second)} each have the values that the other had before: were they swapped?";
        return new(IncidentCause.Swapped, [first, second], 1, text, Replays.Swap(first, second))
        {
            IsCertain = change.IsCertain || ratio < SwapFactor / 2,
        };

        double Ratio(int own, int other) => Distance(own, other) / Distance(own, own);

        double Distance(int now, int before) =>
            checks[now].Summary!.DistanceTo(checks[before].Previous!, columns[now].Column);
    }

    private Incident? FindInversion(int column, HashSet<int> broken, bool hasJumped)
    {
        if (
            columns[column].Distinct is not [var low, var high]
            || checks[column].Summary is not { Distinct: 2 } now
        )
            return null;

        var (agreement, evidence) = relations.Agree(_correlations, column, broken);
        var before = checks[column].Previous!.Mean;
        var isMirrored =
            Math.Abs(now.Mean - (low + high - before)) < Math.Abs(now.Mean - before) / 2;
        var isOpposed =
            agreement < -MaxAgreement
            && evidence > MinEvidence
            && relations.MinAgreement(column) > 0;
        if (!isOpposed && !(hasJumped && isMirrored && !(agreement > 0)))
            return null;

        var text = $"The two values of {NameOf(column)} have changed places: was it inverted?";
        return new(
            IncidentCause.Inverted,
            [column],
            1,
            text,
            Replays.Map(column, (value, _) => low + high - value)
        )
        {
            IsCertain = isMirrored || Math.Abs(now.Mean - before) < (high - low) / 10,
        };
    }

    private Incident? FindShift(int column, HashSet<int> broken)
    {
        var cycle = columns[column].Cycle;
        if (cycle == 0)
            return null;

        // The relations are weak in some seasons, so a shift lasts until a block refutes it.
        var rows = block[column].Length;
        var coversCycle = checks[column].Summary!.Distinct >= 0.75 * cycle;
        var shift = coversCycle ? relations.FindShift(_correlations, column, broken, rows) : 0;
        if (
            shift == 0
            && memory[column].Shift is not 0 and var earlier
            && !(
                coversCycle && relations.RefutesShift(_correlations, column, broken, rows, earlier)
            )
        )
            shift = earlier;
        if (shift == 0)
            return null;

        var first = columns[column].Sorted[0];
        var question =
            cycle == TimeSpan.HoursPerDay
                ? "did the time zone change?"
                : "did its numbering change?";
        var text =
            $"Judging by the other columns, {NameOf(column)} is about {Math.Abs(shift)} too {(shift > 0 ? "high" : "low")}: {question}";
        return new(
            IncidentCause.Shifted,
            [column],
            1,
            text,
            Replays.Map(column, (value, _) => first + ((value - first + shift + cycle) % cycle))
        )
        {
            Value = shift,
        };
    }

    private Incident? FindUnrelated(HashSet<int> broken)
    {
        var lost = Suspects(broken)
            .Select(column =>
                (Column: column, Found: relations.Agree(_correlations, column, broken))
            )
            .Where(each =>
                each.Found.Agreement
                    < Math.Min(MaxAgreement, relations.MinAgreement(each.Column) - MinAgreementGap)
                && each.Found.Evidence > MinEvidence
            )
            .ToList();
        if (lost.Count == 0)
            return null;

        // Of two columns that are related only to each other, either may be the broken one.
        int[] suspects =
        [
            .. lost.Where(each => each.Found.Evidence > 0.97 * lost[0].Found.Evidence)
                .Take(2)
                .Select(each => each.Column),
        ];
        var text = suspects is [var one, var other]
            ? $"{NameOf(one)} and {NameOf(other)} no longer fit each other: were the values of one assigned to the wrong rows?"
            : $"{NameOf(suspects[0])} no longer fits the other columns: were its values assigned to the wrong rows?";
        return new(IncidentCause.LostRelation, suspects, 1, text, Replays.Shuffle(suspects[0]));
    }
}
