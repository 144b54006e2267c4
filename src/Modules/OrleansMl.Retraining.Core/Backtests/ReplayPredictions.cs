using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Delays;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Retraining.Core.Tables;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>
/// The stored predictions of a replay, as <see cref="IOutcomeRowStore"/> and <see cref="IPredictionSamples"/> give them to a live cycle.
/// A prediction's row is its index in the table, and its outcome has arrived once the time of its label has passed.
/// </summary>
internal sealed class ReplayPredictions
{
    private const string Id = "backtest";

    private readonly ReplayTable _table;
    private readonly ReplayClock _clock;
    private readonly ReplayModel _model;
    private readonly LoggedPrediction?[] _logged;
    private readonly RowState[] _states;

    /// <summary>When each row is predicted.</summary>
    private readonly DateTimeOffset[] _times;

    /// <summary>When each outcome arrives; null if it never does, or after its deadline.</summary>
    private readonly DateTimeOffset?[] _arrivals;

    /// <summary>The times of the outcomes that miss their deadline, ascending.</summary>
    private readonly DateTimeOffset[] _late;

    /// <summary>The rows that no cycle has collected, oldest first.</summary>
    private readonly List<int> _pending = [];

    /// <summary>The rows that were collected with the default outcome, which a report will replace.</summary>
    private readonly List<int> _provisional = [];

    private int _oldest;
    private int _next;

    public ReplayPredictions(ReplayTable table, ReplayClock clock, ReplayModel model)
    {
        _table = table;
        _clock = clock;
        _model = model;
        _logged = new LoggedPrediction?[table.Times.Length];
        _states = new RowState[table.Times.Length];
        _times = [.. table.Times];
        _oldest = _next = clock.FirstRow;
        Deadline = QualityPolicies.FeedbackPeriodOf(model.Cycle.Serving);
        _arrivals =
        [
            .. table.KnownAt.Select(
                (known, row) => known - table.Times[row] <= Deadline ? known : null
            ),
        ];
        _late =
        [
            .. table
                .KnownAt.Where((_, row) => row >= _next && _arrivals[row] is null)
                .OfType<DateTimeOffset>()
                .Order(),
        ];
    }

    private enum RowState : byte
    {
        Open,
        HasDefault,
        LeftOut,
    }

    /// <summary>How long after a prediction its outcome is accepted.</summary>
    public TimeSpan Deadline { get; }

    /// <summary>Stores the open cases of the first table.</summary>
    /// <param name="cases">Oldest first.</param>
    public void Open(List<TableCase> cases)
    {
        foreach (var some in cases.Chunk(OutcomeCollection.RowsAtOnce))
        {
            var rows = Array.ConvertAll(some, each => (int)each.Row.Position);
            foreach (var (row, each) in rows.Zip(some))
            {
                _times[row] = each.At;
                _arrivals[row] =
                    _table.KnownAt[row] - each.At <= Deadline ? _table.KnownAt[row] : null;
                _oldest = Math.Min(_oldest, row);
            }

            Store(_model.First, BatchRows.Take(_table.Rows, _table.Schema, rows), index =>
                (rows[index], some[index].Reference)
            );
        }
    }

    /// <summary>Lets the champion predict the next rows of the table, and stores them as a request's.</summary>
    /// <returns>The predictions by their rows in the batch, without those that the model rejects.</returns>
    public Dictionary<int, PredictedValue> Serve(DatasetBatch batch)
    {
        var values = Store(_model.Champion, batch, index => (_next + index, ""));
        _next += batch.Rows;
        return values;
    }

    /// <param name="identify">Returns the row of the table and the reference for a row of the batch.</param>
    private Dictionary<int, PredictedValue> Store(
        ReplayVersion version,
        DatasetBatch batch,
        Func<int, (int Row, string Reference)> identify
    )
    {
        var inputs = version.ReadInputs(batch, _table.Schema, batch.RowsOf(null));
        var values = version.Predict(inputs, batch, _table.Schema).ToDictionary();
        if (inputs.Rows.Length > 0)
        {
            var written = ServedRows.Write(
                version.Snapshot.Signature,
                inputs.Tensors,
                new(_model.Name, "")
                {
                    Imputed = inputs.GetImputedInTensors(),
                    Kept =
                    [
                        .. KeptColumns
                            .WithCandidates(_model.Policy)
                            .Except(version.Task.Inputs)
                            .Select(Keep),
                    ],
                },
                key: null,
                inputs.Rows.Length
            );
            foreach (var (index, (json, _)) in inputs.Rows.Zip(written))
            {
                var (row, reference) = identify(index);
                _logged[row] = new(Id, row, version.Number, reference, _times[row], values[index])
                {
                    Inputs = json,
                };
                _pending.Add(row);
            }
        }

        return values;

        KeptColumn Keep(string name)
        {
            var place = OutcomeColumns.IndexOf(_table.Schema, name);
            return new(
                name,
                Array.ConvertAll(inputs.Rows, row =>
                    RowId.TextOf(_table.Schema[place], batch.Columns[place], row)
                )
            );
        }
    }

    /// <summary>Returns the first time up to a limit at which enough outcomes start a cycle; null if there is none. Their count grows with time, so it is bisected.</summary>
    public DateTimeOffset? FindDue(DateTimeOffset after, DateTimeOffset limit)
    {
        var needed = _model.State.CountNeeded(_model.Policy);
        if (CountDue(limit) < needed)
            return null;

        while (limit - after > _clock.Latency)
        {
            var middle = after + ((limit - after) / 2);
            if (CountDue(middle) < needed)
                after = middle;
            else
                limit = middle;
        }
        return limit;
    }

    /// <summary>Counts the outcomes that have missed their deadline by a time.</summary>
    public int CountLate(DateTimeOffset now) => _late.Count(time => time < now);

    public string? DescribeLate() =>
        _late.Length == 0
            ? null
            : FormattableString.Invariant(
                $"{Plurals.Count(_late.Length, "outcome")} came more than {Deadline.TotalDays:0.#} days after the prediction, and could not be learned. A longer waiting time accepts them."
            );

    /// <summary>Returns the predictions since a time, or an even sample of them, and forgets the earlier ones that no cycle needs.</summary>
    public List<StoredCase> ReadCases(DateTimeOffset since, DateTimeOffset now)
    {
        var first = Math.Clamp(_table.CountBefore(since), _oldest, _next);
        if (_model.Policy.DefaultOutcome is null)
            _pending.RemoveAll(row => row < first && _arrivals[row] is null);
        var needed = Math.Min(first, _pending.Concat(_provisional).DefaultIfEmpty(first).Min());
        Array.Clear(_logged, _oldest, needed - _oldest);
        _oldest = needed;

        List<int> rows =
        [
            .. Enumerable.Range(first, _next - first).Where(row => _logged[row] is not null),
        ];
        return [.. Sample(rows, OutcomeDelays.MaxCases).Select(ToCase)];

        StoredCase ToCase(int row) =>
            new(new(_times[row], FindArrival(row, now), FindOutcome(row, now), _logged[row]!.Value))
            {
                Reference = _logged[row]!.Reference,
                Version = _logged[row]!.Version,
                LacksKey = true,
                IsDefault = _states[row] is RowState.HasDefault && FindArrival(row, now) is null,
                IsLeftOut = _states[row] is RowState.LeftOut,
            };
    }

    /// <summary>Gives the default outcome to the predictions whose waiting time has ended, unless no report could have reached them.</summary>
    /// <returns>How many were left out for that.</returns>
    public int Settle(Maturity maturity, DateTimeOffset now)
    {
        if (_model.Policy.DefaultOutcome is null)
            return 0;

        foreach (var row in _pending.TakeWhile(row => _times[row] < maturity.DefaultBefore))
        {
            if (maturity.Unreachable.Contains(_times[row], lacksKey: true))
                _states[row] = RowState.LeftOut;
            else if (FindArrival(row, now) is null)
                _states[row] = RowState.HasDefault;
        }
        return _pending.RemoveAll(row => _states[row] is RowState.LeftOut);
    }

    /// <summary>Removes and returns the outcomes of the predictions from before a time, oldest first.</summary>
    public List<OutcomeRow> Claim(DateTimeOffset before, DateTimeOffset now)
    {
        var claimed = _pending.FindAll(IsClaimed);
        _pending.RemoveAll(IsClaimed);
        _provisional.AddRange(claimed.Where(row => _arrivals[row] >= now));
        return claimed.ConvertAll(row => ToRow(row, now));

        bool IsClaimed(int row) => _times[row] < before && FindOutcome(row, now) is not null;
    }

    /// <summary>Removes and returns the reports that have replaced a collected default outcome.</summary>
    public List<OutcomeRow> ClaimCorrections(DateTimeOffset now)
    {
        var reported = _provisional.FindAll(row => _arrivals[row] < now);
        _provisional.RemoveAll(row => _arrivals[row] < now);
        return reported.ConvertAll(row => ToRow(row, now) with { IsRepeated = true });
    }

    /// <summary>Returns the uncollected predictions since a time, or an even sample of them. An open one has no truth.</summary>
    public List<OutcomeRow> ReadYoung(DateTimeOffset since, int limit, DateTimeOffset now) =>
        [
            .. Sample(_pending.FindAll(row => _times[row] >= since), limit)
                .Select(row => ToRow(row, now)),
        ];

    private static IEnumerable<int> Sample(List<int> rows, int limit) =>
        rows.Count <= limit
            ? rows
            : Enumerable
                .Range(0, limit)
                .Select(index => rows[(int)((long)index * rows.Count / limit)]);

    private int CountDue(DateTimeOffset now)
    {
        var ranges = DueOutcomes.List(_model.Policy, _model.State, now).ToList();
        var coming = Enumerable.Range(_next, Math.Max(0, _table.CountBefore(now) - _next));
        return _pending.Concat(coming).Count(IsDue);

        bool IsDue(int row)
        {
            var arrival = FindArrival(row, now);
            var isOpen = arrival is null && _states[row] is RowState.Open;
            foreach (var range in ranges)
            {
                if (
                    range.Contains(_times[row])
                    && range.IsOpen == isOpen
                    && (range.KnownAfter is null || arrival >= range.KnownAfter)
                    && !(arrival >= range.KnownBy)
                )
                    return true;
            }
            return false;
        }
    }

    private DateTimeOffset? FindArrival(int row, DateTimeOffset now) =>
        _arrivals[row] < now ? _arrivals[row] : null;

    private GroundTruth? FindOutcome(int row, DateTimeOffset now) =>
        _arrivals[row] < now ? _table.LabelOf(_table.Rows, row)
        : _states[row] is RowState.HasDefault ? new(_model.Policy.DefaultOutcome, null)
        : null;

    private OutcomeRow ToRow(int row, DateTimeOffset now) =>
        new(_logged[row]!, FindOutcome(row, now), IsRepeated: false)
        {
            KnownAt = FindArrival(row, now),
        };
}
