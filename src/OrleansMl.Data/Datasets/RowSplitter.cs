using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Data.Datasets.Splitting;

namespace OrleansMl.Data.Datasets;

/// <summary>Determines each row's split from its file, its split column or the policy.</summary>
internal sealed class RowSplitter
{
    private readonly SplitPolicy _policy;
    private readonly SplitAssigner _assigner;
    private readonly int _column = -1;
    private readonly ColumnKind _kind;
    private readonly (SplitPolicy Policy, int Column)? _byTime;
    private byte[] _splits = [];
    private long _rows;

    public RowSplitter(
        DatasetImportRequest request,
        IReadOnlyList<DatasetColumn> sourceSchema,
        IReadOnlyList<DatasetColumn> schema,
        bool testGiven,
        BinaryWriter? hashLog = null
    )
    {
        SplitColumns.Check(request.Splits, schema);
        // Splits by time or group need all rows, so they are assigned afterwards; until then every row is a training row,
        // unless the time boundaries are known or forecast.
        _policy = SplitColumns.DecideSplits(request.Splits)
            ? new SplitPolicy
            {
                Kind = SplitKind.Random,
                Validation = 0,
                Test = 0,
            }
            : request.Splits;
        if (SplitColumns.IsByTimeAlone(request.Splits))
            _byTime = (
                request.Splits,
                schema.TakeWhile(c => c.Name != request.Splits.Time).Count()
            );
        _assigner = new SplitAssigner(
            _policy,
            testGiven,
            request.AppendTo?.Rows ?? 0,
            request.AppendTo?.Statistics
        );
        if (_policy.Kind == SplitKind.Hash && _policy.StratifyBy is null)
            Hashes = new SplitHashes(request, sourceSchema, schema) { Log = hashLog };
        if ((_policy.Column ?? _policy.StratifyBy) is not { } name)
            return;
        _column = sourceSchema.TakeWhile(c => c.Name != name).Count();
        if (_column == sourceSchema.Count)
            throw new InvalidInputException(
                $"splits: column '{name}' was not found; expected one of {string.Join(", ", sourceSchema.Select(c => $"'{c.Name}'"))}."
            );
        _kind = sourceSchema[_column].Kind;
        if (!ColumnText.IsCategory(_kind))
            throw new InvalidInputException(
                $"splits: column '{name}' has the type {_kind}. To split or stratify by a column, its type must be Text, Integer, Boolean or Date."
            );
    }

    /// <summary>Null unless the rows are split by hash.</summary>
    public SplitHashes? Hashes { get; }

    /// <summary>Returns one split per row, in an array that the next call reuses.</summary>
    /// <param name="batch">The source's rows.</param>
    /// <param name="columns">The batch's columns in dataset schema order.</param>
    public byte[] Split(SourceBatch batch, ColumnBatch[] columns)
    {
        if (_splits.Length < batch.Rows)
            _splits = new byte[batch.Rows];
        Span<char> buffer = stackalloc char[DatasetDates.LongestText];
        for (var row = 0; row < batch.Rows; row++, _rows++)
        {
            if (batch.GivenSplit is { } given)
            {
                _splits[row] = given;
                continue;
            }
            if (_byTime is var (policy, time))
            {
                _splits[row] = SplitKeys.OfTime(columns[time], row).SplitIn(policy);
                continue;
            }
            var value =
                _column < 0 ? default : ColumnText.Of(batch.Columns[_column], _kind, row, buffer);
            _splits[row] = _policy.Column is { } name
                ? GivenSplit.OfValue(value, name, _rows)
                : _assigner.Assign(Hashes?.Next(batch, columns, row) ?? 0, value);
        }
        return _splits;
    }
}
