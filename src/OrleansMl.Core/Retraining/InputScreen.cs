using OrleansMl.Core.Datasets;
using OrleansMl.Core.Incidents;
using OrleansMl.Core.Monitoring.Inputs;

namespace OrleansMl.Core.Retraining;

/// <summary>Looks for broken inputs in successive blocks of new rows, with the detector that monitoring uses. Not thread-safe.</summary>
public sealed class InputScreen
{
    // The detector knows a jump only from the blocks before it.
    private const int PrecedingBlocks = 3;
    private const int MinBlockRows = 32;
    private const int MinRowsForSmallFactor = 256;

    // One such value would ruin the scale of a linear model or a network. No heavy tail reaches it.
    private const double AbsurdFactor = 1e6;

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

    /// <summary>Returns the faults of the next block, the certain ones first.</summary>
    internal IEnumerable<HoldReason> Check(int start, int end)
    {
        var rows = Math.Max(end - start, MinBlockRows);
        for (
            var block = Math.Min(PrecedingBlocks, _first / rows);
            _findings is null && block > 0;
            block--
        )
            _memory = _detector
                .Check(Slice(_first - (block * rows), _first - ((block - 1) * rows)), _memory)
                .Remember([]);

        // A few rows are checked together with those before them.
        _findings = _detector.Check(Slice(Math.Max(0, _first + end - rows), _first + end), _memory);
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

    /// <summary>Returns the new rows with a number that is far larger than all earlier ones of its input.</summary>
    internal IEnumerable<(int Row, HoldReason Reason)> FindAbsurdRows()
    {
        foreach (var (input, values) in _plan.Inputs.Zip(_values))
        {
            var largest = values
                .Take(_first)
                .Where(double.IsFinite)
                .Select(Math.Abs)
                .DefaultIfEmpty()
                .Max();
            if (input.Sampled.IsCategory || largest == 0)
                continue;

            var name = input.Column.Name;
            var reason = new HoldReason(
                "implausible_inputs",
                $"Their value of '{name}' is over a million times the largest earlier one."
            )
            {
                Inputs = [name],
            };
            for (var row = _first; row < values.Length; row++)
            {
                if (Math.Abs(values[row]) > AbsurdFactor * largest)
                    yield return (row - _first, reason);
            }
        }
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
