using System.Runtime.CompilerServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Features.Corrections;

namespace OrleansMl.Core.Features;

/// <summary>Converts rows of a view's source table to keyed events. Not thread-safe.</summary>
public sealed class SourceRowConverter : IDisposable
{
    private readonly FeatureViewPlan _plan;
    private readonly FeatureEventWriter _writer;
    private readonly FeatureKeys _keys;
    private readonly EventIdHasher _ids;
    private readonly int[] _keyPlaces;
    private readonly int[] _idPlaces;
    private readonly int _time;
    private readonly int _known;
    private readonly IReadOnlyList<(int Column, int Expression)> _values;
    private readonly int _where = -1;
    private readonly IRowProgram? _program;

    /// <exception cref="Contracts.InvalidInputException">An expression is wrong.</exception>
    public SourceRowConverter(FeatureViewPlan plan, IRowExpressions sql, bool hasExactKeys = false)
    {
        ArgumentNullException.ThrowIfNull(plan);
        ArgumentNullException.ThrowIfNull(sql);
        _plan = plan;
        _writer = new FeatureEventWriter(plan.Layout);
        _keys = new FeatureKeys(plan.Keys, hasExactKeys);
        _keyPlaces = [.. plan.Keys.Select(IndexOf)];
        _ids = new EventIdHasher(plan.Identity.Rule);
        _idPlaces = [.. plan.Identity.Columns.Select(IndexOf)];
        _time = plan.Time is { } time ? IndexOf(time) : -1;
        _known = plan.Known is { } known ? IndexOf(known) : -1;
        List<RowExpression> expressions = [];
        _values =
        [
            .. plan.Values.Select(value =>
            {
                if (plan.IsColumn(value))
                    return (plan.Columns.ToList().FindIndex(c => c.Name == value.Sql), -1);
                expressions.Add(value);
                return (-1, expressions.Count - 1);
            }),
        ];
        if (plan.Where is { } where)
        {
            _where = expressions.Count;
            expressions.Add(where);
        }
        if (expressions.Count > 0)
            _program = sql.Prepare(plan.Columns, expressions);
    }

    /// <summary>Receives a key and its event. Both spans are valid only during the call.</summary>
    public delegate void EventCallback(ReadOnlySpan<byte> key, ReadOnlySpan<byte> content);

    /// <summary>The rows so far that could not become events.</summary>
    public SkippedRows Skipped { get; private set; } = new();

    /// <inheritdoc/>
    public void Dispose() => _program?.Dispose();

    /// <summary>Passes each row to the callback as an event.</summary>
    /// <param name="columns">The values of <see cref="FeatureViewPlan.Columns"/>.</param>
    public void Read(IReadOnlyList<ColumnBatch> columns, int rows, EventCallback take)
    {
        ArgumentNullException.ThrowIfNull(columns);
        ArgumentNullException.ThrowIfNull(take);
        IReadOnlyList<ColumnBatch>? computed;
        try
        {
            computed = _program?.Run(columns, rows);
        }
        // A table can be fixed and imported again. An event stays in its topic, and must not block all later ones.
        catch (Contracts.InvalidInputException error) when (_plan.HasTopic)
        {
            if (rows == 1)
            {
                Skipped = Skipped.Add(new(Failed: 1, FirstError: error.Message));
                return;
            }
            var half = rows / 2;
            Read([.. columns.Select((column, i) => Slice(column, i, 0..half))], half, take);
            Read(
                [.. columns.Select((column, i) => Slice(column, i, half..rows))],
                rows - half,
                take
            );
            return;
        }
        Write(columns, computed, rows, take);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Write(
        IReadOnlyList<ColumnBatch> columns,
        IReadOnlyList<ColumnBatch>? computed,
        int rows,
        EventCallback take
    )
    {
        ColumnBatch[] values =
        [
            .. _values.Select(value =>
                value.Column >= 0 ? columns[value.Column] : computed![value.Expression]
            ),
        ];
        ColumnBatch[] keys = [.. _keyPlaces.Select(place => columns[place])];
        ColumnBatch[] identity = [.. _idPlaces.Select(place => columns[place])];
        var times = _time < 0 ? null : EventTimes.ToDates(_plan.Time!, columns[_time]);
        var where = _where < 0 ? null : computed![_where];

        for (var row = 0; row < rows; row++)
        {
            // A row that fails the filter may still correct one that passed it.
            var passes = where is null || (!where.Missing![row] && where.Booleans![row]);
            var id = _ids.Of(identity, row);
            if (!passes && id == 0)
                continue;

            var key = _keys.Of(keys, row);
            if (key.IsEmpty || times?.Missing?[row] == true)
            {
                Skipped = Skipped.Add(key.IsEmpty ? new(WithoutKey: 1) : new(WithoutTime: 1));
                continue;
            }

            var time = times is null ? 0 : times.Integers![row];
            var known =
                _known < 0 || IsMissing(_known, row) ? time : columns[_known].Integers![row];
            take(
                key,
                passes
                    ? _writer.Write(time, known, values, row, id)
                    : _writer.WriteRetraction(time, known, id)
            );
        }

        bool IsMissing(int column, int row) => columns[column].Missing?[row] == true;
    }

    private ColumnBatch Slice(ColumnBatch column, int place, Range rows)
    {
        var width = _plan.Columns[place].Shape.Aggregate(1, (product, length) => product * length);
        return new()
        {
            Numbers = column.Numbers?[rows],
            Integers = column.Integers?[rows],
            Booleans = column.Booleans?[rows],
            Texts = column.Texts?[rows],
            Vectors = column.Vectors?[(rows.Start.Value * width)..(rows.End.Value * width)],
            Missing = column.Missing?[rows],
        };
    }

    private int IndexOf(DatasetColumn column) => _plan.Columns.ToList().IndexOf(column);
}
