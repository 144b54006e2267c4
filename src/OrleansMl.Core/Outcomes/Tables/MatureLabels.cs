using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes.Delays;
using OrleansMl.Core.Training.Configuration;
using static System.FormattableString;

namespace OrleansMl.Core.Outcomes.Tables;

/// <summary>
/// The labels of a table that a model may learn and be scored on. A table is a snapshot, so its newest rows have only the labels that
/// arrive soon. If <see cref="OutcomeDelays"/> finds that those are a selection, they count as missing. The rows themselves stay, so
/// that they keep their positions. An append does not complete the labels of the rows before it, so each import is such a snapshot.
/// </summary>
public sealed class MatureLabels
{
    /// <summary>Each import costs an estimate, so only the first and this many of the latest get one.</summary>
    private const int MaxAppends = 24;

    private readonly List<(DateTimeOffset First, DateTimeOffset Last)> _earlierYoung = [];
    private readonly LabelColumns _columns;
    private readonly string? _default;
    private readonly DateTimeOffset _matureBefore;
    private MatureSplits? _splits;
    private long _youngRows;
    private long _youngLabels;
    private long _defaults;

    private MatureLabels(
        TrainingConfig config,
        DatasetManifest table,
        LabelColumns columns,
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
    )
    {
        _columns = columns;
        Splits = table.Splits;

        // Where every row has a label, its author has applied the default already.
        var outcomes =
            columns.LacksLabels && columns.Time.Kind is ColumnKind.Date ? config.Outcomes : null;
        _default = outcomes?.Default;
        var (cases, end, importEnds) = columns.ReadCases(read);
        if (_default is null && importEnds is [var first, .. var appends, _])
        {
            foreach (var last in appends.TakeLast(MaxAppends).Prepend(first))
                RemoveYoung(cases, last);
        }

        var estimate = OutcomeDelays.Estimate(
            cases,
            end,
            new(columns.IsClassifier, outcomes?.Wait, _default),
            previous: null
        );

        // The loop's clock is not the table's.
        Delays = estimate with { MatureBefore = DateTimeOffset.MaxValue };
        _matureBefore = estimate.MatureBefore;
    }

    /// <summary>The estimate with which continuous training begins.</summary>
    public OutcomeDelays Delays { get; }

    /// <summary>The label's column.</summary>
    public string Column => _columns.Label.Name;

    internal string TimeColumn => _columns.Time.Name;

    /// <summary>Whether the mature rows without a label get the default outcome.</summary>
    internal bool HasDefault => _default is not null;

    /// <summary>Whether <see cref="Apply"/> changes a label.</summary>
    public bool Changes => _youngLabels + _defaults > 0;

    /// <summary>The splits of the changed rows.</summary>
    public SplitPolicy Splits
    {
        get => _splits?.Policy ?? field;
        private init;
    }

    /// <summary>Says which labels are changed, and why.</summary>
    public string Note
    {
        get
        {
            var label = _columns.Label.Name;
            var young =
                _youngLabels == 0
                    ? ""
                    : Invariant(
                        $"The labels of '{label}' are still arriving for the {Plurals.Count(_youngRows, "newest row")}{(_earlierYoung.Count == 0 ? "" : " of the imports")} by '{_columns.Time.Name}'. Those that arrive first are no fair sample, so the {_youngLabels:N0} known ones are neither learned nor scored. "
                    );
            var defaults =
                _defaults == 0
                    ? ""
                    : $"The default outcome '{_default}' applies to {Plurals.Count(_defaults, "older row")} without a label.";
            return (young + defaults).TrimEnd();
        }
    }

    /// <summary>Returns the column that says when each row happened: the one that is named, or else the only date that every row has.</summary>
    public static string? TimeOf(TrainingConfig config, DatasetManifest table)
    {
        var incomplete = table
            .Statistics.SelectMany(split => split.Columns)
            .Where(column => column.Missing > 0)
            .Select(column => column.Column);
        var dates = table
            .Schema.Where(column => column is { Kind: ColumnKind.Date, Feature: null })
            .Select(column => column.Name)
            .Except([.. incomplete, config.Outcomes?.KnownAt]);
        return config.Time
            ?? config.CrossValidation?.Time
            ?? table.Splits.Time
            ?? (dates.ToList() is [var only] ? only : null);
    }

    /// <summary>Returns a first training's configuration with the default outcome of its continuous training, if that has one.</summary>
    public static TrainingConfig WithDefaultOutcome(
        TrainingConfig config,
        RetrainingPolicy policy
    ) =>
        policy is { DefaultOutcome: { } outcome, WaitSeconds: { } seconds }
            ? config with
            {
                Outcomes = (config.Outcomes ?? new()) with
                {
                    Wait = TimeSpan.FromSeconds(seconds),
                    Default = outcome,
                },
            }
            : config;

    /// <summary>Estimates a table's delays. It blocks while it reads.</summary>
    /// <param name="read">Streams some columns of all rows.</param>
    /// <returns>Null, without reading, if the table cannot show any delay.</returns>
    /// <exception cref="InvalidInputException">The keys of <c>outcomes</c> do not fit the table.</exception>
    public static MatureLabels? Find(
        TrainingConfig config,
        DatasetManifest table,
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
    )
    {
        // The loop collects only mature rows.
        if (
            !config.LearnsTableLabels
            || table.Policy is not null
            || OutcomeSource.FindColumns(table).Count > 0
        )
            return null;

        if (config.Outcomes?.KnownAt is { } known && known == table.Splits.Time)
            throw new InvalidInputException(
                $"outcomes.known_at: {table.Id} is split by '{known}', which depends on the labels. Import it with --time and the column that says when each row happened."
            );

        var name = TimeOf(config, table);
        var time = table.Schema.FirstOrDefault(column =>
            column.Name == name
            && column.Kind is ColumnKind.Date or ColumnKind.Integer or ColumnKind.Number
        );
        if (time is null)
            return config.Outcomes?.KnownAt is null
                ? null
                : throw new InvalidInputException(
                    $"outcomes.known_at: this setting needs the time of each row. Set 'time' to that column of {table.Id}."
                );

        // A row that lacks one target is not learned, so the slowest label decides.
        var found = (
            from output in config.Outputs
            join label in table.Schema on output.Column equals label.Name
            where
                label.Name != time.Name
                && label.Kind
                    is ColumnKind.Boolean
                        or ColumnKind.Text
                        or ColumnKind.Integer
                        or ColumnKind.Number
            let columns = new LabelColumns(config, table, time, label, output.Type)
            where columns.LacksLabels || columns.KnownAt is not null
            select new MatureLabels(config, table, columns, read)
        ).MinBy(labels => labels._matureBefore);
        found?.Prepare(read);
        return found;
    }

    /// <summary>Returns the rows of <see cref="ChangeLabels"/> in their new splits.</summary>
    public DatasetBatch Apply(DatasetBatch batch, IReadOnlyList<DatasetColumn> schema)
    {
        var changed = ChangeLabels(batch, schema);
        return _splits is null ? changed : changed with { Splits = _splits.Assign(batch, schema) };
    }

    /// <summary>Returns rows without their young labels, and with the default outcome.</summary>
    public DatasetBatch ChangeLabels(DatasetBatch batch, IReadOnlyList<DatasetColumn> schema)
    {
        if (!Changes)
            return batch;

        // The loop stores a kept column as text.
        var times = OutcomeBatches.Project(batch, schema, [_columns.Time]).Columns[0];
        return OutcomeBatches.Replace(batch, schema, Column, (row, label) =>
            IsMature(times, row) ? label ?? _default : null
        );
    }

    /// <summary>Checks whether a row is among the table's newest, whose labels are still arriving.</summary>
    internal bool IsYoung(ColumnBatch times, int row) =>
        _columns.TimeAt(times, row) >= _matureBefore;

    internal bool IsMature(ColumnBatch times, int row) =>
        _columns.TimeAt(times, row) is not { } time
        || (
            time < _matureBefore
            && !_earlierYoung.Exists(span => span.First <= time && time <= span.Last)
        );

    /// <summary>Removes the cases that were young when an earlier import ended, and have stayed a selection.</summary>
    private void RemoveYoung(List<OutcomeCase> cases, DateTimeOffset last)
    {
        // A sync may have completed these labels since, so only those that are still missing count as evidence.
        var young = OutcomeDelays
            .Estimate(
                [
                    .. cases
                        .Where(each => each.PredictedAt <= last)
                        .Select(each => each with { KnownAt = null }),
                ],
                last,
                new(_columns.IsClassifier, Wait: null, DefaultOutcome: null),
                previous: null
            )
            .MatureBefore;
        if (cases.RemoveAll(each => each.PredictedAt >= young && each.PredictedAt <= last) > 0)
            _earlierYoung.Add((young, last));
    }

    /// <summary>Counts the changes, and moves a split by time.</summary>
    private void Prepare(Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read)
    {
        if (
            _matureBefore == DateTimeOffset.MaxValue
            && _earlierYoung.Count == 0
            && _default is null
        )
            return;

        CheckDefault();
        foreach (var batch in read([_columns.Time.Name, _columns.Label.Name]))
        {
            for (var row = 0; row < batch.Rows; row++)
            {
                var isLabeled = _columns.LabelAt(batch.Columns[1], row) is not null;
                var isMature = IsMature(batch.Columns[0], row);
                _youngRows += isMature ? 0 : 1;
                _youngLabels += !isMature && isLabeled ? 1 : 0;
                _defaults += isMature && !isLabeled && _default is not null ? 1 : 0;
            }
        }

        if (
            Changes
            && _matureBefore < DateTimeOffset.MaxValue
            && Splits is { Time: not null, TrainUntil: not null }
        )
            _splits = new(Splits, _columns.Time.Name, IsMature, read);
    }

    private void CheckDefault()
    {
        var label = _columns.Label;
        var row = new DatasetBatch(1, [0], [ColumnBatch.OfMissing(label.Kind, 1)]);
        var filled = OutcomeBatches.Replace(row, [label], label.Name, (_, _) => _default);
        if (_default is not null && _columns.LabelAt(filled.Columns[0], 0) is null)
            throw new InvalidInputException(
                $"outcomes.default: expected a value that the {$"{label.Kind}".ToLowerInvariant()} column '{label.Name}' can hold, got '{_default}'."
            );
    }
}
