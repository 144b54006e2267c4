using OrleansMl.Core.Datasets;
using OrleansMl.Core.Incidents;
using OrleansMl.Core.Monitoring.Inputs;
using OrleansMl.Core.Outcomes;

namespace OrleansMl.Retraining.Core.Screens;

/// <summary>Looks for broken inputs in successive blocks of new rows, with the detector that monitoring uses. Not thread-safe.</summary>
public sealed class InputScreen
{
    // The detector knows a jump only from the blocks before it.
    private const int PrecedingBlocks = 3;
    private const int MinBlockRows = 32;
    private const int MinRowsForSmallFactor = 256;

    private readonly SamplePlan _plan;
    private readonly IncidentDetector _detector;

    // The newest sound rows, followed by the new ones.
    private readonly double[][] _values;
    private readonly int _first;
    private IReadOnlyList<ColumnMemory>? _memory;
    private BlockFindings? _findings;
    private BlockFindings? _overall;

    /// <param name="history">Sound rows in their order, with the columns of the plan's inputs.</param>
    /// <param name="added">The new rows, with the same columns.</param>
    public InputScreen(SamplePlan plan, IReadOnlyList<DatasetBatch> history, DatasetBatch added)
    {
        _plan = plan;
        _first = history.Sum(batch => batch.Rows);
        _values =
        [
            .. plan.Inputs.Select(
                (input, column) =>
                    history
                        .Append(added)
                        .SelectMany(batch =>
                            Enumerable
                                .Range(0, batch.Rows)
                                .Select(row => (double)input.Encode(batch.Columns[column], row))
                        )
                        .ToArray()
            ),
        ];
        _detector = new IncidentDetector(
            [.. plan.Inputs.Select(input => input.Sampled)],
            Slice(0, _first)
        );
    }

    /// <summary>Returns the new rows that show a fault alone.</summary>
    internal IEnumerable<(int Row, HoldReason Reason)> CheckRows() =>
        _plan
            .Inputs.Zip(_values)
            .Where(each => each.First.Sampled is { IsCategory: false, IsOpaque: false })
            .SelectMany(each =>
                FarValues.Find(each.First.Column.Name, each.Second[.._first], each.Second[_first..])
            );

    /// <summary>Returns the faults of the next block, the certain ones first.</summary>
    /// <param name="added">Its rows, without those that are held for <see cref="CheckRows"/>.</param>
    internal IEnumerable<HoldReason> Check(IReadOnlyList<int> added)
    {
        var rows = Math.Max(added.Count, MinBlockRows);
        for (
            var block = Math.Min(PrecedingBlocks, _first / rows);
            _findings is null && block > 0;
            block--
        )
            _memory = _detector
                .Check(Slice(_first - (block * rows), _first - ((block - 1) * rows)), _memory)
                .Remember([]);

        // A few rows are checked together with the newest sound ones.
        var from = Math.Max(0, _first + added.Count - rows);
        _findings = _detector.Check(
            [
                .. _values.Select(column =>
                    column[from.._first].Concat(added.Select(row => column[_first + row])).ToArray()
                ),
            ],
            _memory
        );
        return _findings
            .Incidents.Where(incident =>
                incident.IsCertain
                || incident.Cause
                    is not (
                        IncidentCause.Jump
                        or IncidentCause.NewCategories
                        or IncidentCause.MissingValues
                    )
            )
            .OrderBy(incident => !incident.IsCertain)
            .Select(incident => new HoldReason(
                InputAlerts.NameOf(incident.Cause),
                incident.Sentence
            )
            {
                IsCertain = incident.IsCertain && (!incident.MayBeSeason || SpansAllRows(incident)),
                SpansCycle = incident.MayBeSeason && SpansAllRows(incident),
                ResemblesDrift =
                    incident.Cause
                        is IncidentCause.UnitChange
                            or IncidentCause.LostRelation
                            or IncidentCause.Zeros,
                Inputs = [.. incident.Columns.Select(column => _plan.Inputs[column].Column.Name)],
            });
    }

    /// <summary>Ends the block. The values of one that is learned become the normal ones.</summary>
    internal void Conclude(bool isHeld) =>
        _memory = _findings!.Remember(isHeld ? _findings.Incidents : []);

    private bool SpansAllRows(Incident incident)
    {
        var end = _values[0].Length;
        if (end - _first < MinRowsForSmallFactor)
            return false;

        _overall ??= _detector.Check(Slice(_first, end), null);
        return _overall.Incidents.Any(each =>
            each.IsCertain && each.Cause == incident.Cause && each.Columns[0] == incident.Columns[0]
        );
    }

    private double[][] Slice(int start, int end) =>
        Array.ConvertAll(_values, column => column[start..end]);
}
