using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Tensors;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Monitoring;

/// <summary>
/// Collects captured calls as dataset rows. Inputs and lookup keys keep their names so that a model can be trained on them, and outputs get the prefix
/// <c>output_</c>. The metadata columns are <c>call_id</c>, <c>call_row</c>, <c>call_time</c> (milliseconds since 1970), <c>call_version</c>,
/// <c>call_reference</c> and optionally <c>call_caller</c>. Not thread-safe.
/// </summary>
public sealed class PayloadTable
{
    // Approximate size of a row's metadata, excluding tensors.
    private const int RowBytes = 200;

    private readonly PayloadPolicy _policy;
    private readonly List<PayloadColumn> _about;
    private readonly PayloadColumn _caller = PayloadColumn.Text("call_caller");
    private readonly List<(string Tensor, bool IsOutput, PayloadColumn Column)> _tensors = [];
    private readonly List<byte> _splits = [];
    private readonly int _wanted;
    private readonly SplitAssigner _splitter = new(new SplitPolicy());

    /// <summary>Creates a table whose schema matches the given call.</summary>
    public PayloadTable(WatchedCall call, PayloadPolicy policy)
    {
        ArgumentNullException.ThrowIfNull(call);
        ArgumentNullException.ThrowIfNull(policy);
        _policy = policy;
        Version = call.Version;
        _about =
        [
            PayloadColumn.Text("call_id"),
            PayloadColumn.Integer("call_row"),
            PayloadColumn.Integer("call_time"),
            PayloadColumn.Integer("call_version"),
            PayloadColumn.Text("call_reference"),
        ];
        var names = new HashSet<string>(_about.Select(c => c.Column.Name))
        {
            _caller.Column.Name,
            DatasetSplits.ColumnName,
        };
        foreach (var (tensor, isOutput) in Wanted(call))
        {
            _wanted++;
            var name = isOutput ? $"output_{tensor.Name}" : tensor.Name;
            if (names.Add(name) && PayloadColumn.For(name, tensor) is { } column)
                _tensors.Add((tensor.Name, isOutput, column));
        }
    }

    /// <summary>The version that served the first call.</summary>
    public ModelVersionId Version { get; }

    /// <summary>Rows so far.</summary>
    public int Rows => _splits.Count;

    /// <summary>The rows' approximate size in bytes.</summary>
    public long Bytes { get; private set; }

    public IReadOnlyList<DatasetColumn> Schema =>
        [
            .. _about.Select(c => c.Column),
            .. _policy.Caller ? [_caller.Column] : Array.Empty<DatasetColumn>(),
            .. _tensors.Where(t => !IsExcluded(t.Tensor)).Select(t => t.Column.Column),
        ];

    /// <summary>Estimates a call's size in bytes.</summary>
    public static long BytesOf(WatchedCall call)
    {
        ArgumentNullException.ThrowIfNull(call);
        return (RowsOf(call) * (long)RowBytes)
            + call.Inputs.Concat(call.Keys)
                .Concat(call.Outputs)
                .Sum(tensor => (long)tensor.Data.Length);
    }

    /// <summary>Adds a call's rows. Returns false and adds nothing if its tensors do not match the first call's.</summary>
    public bool TryAdd(WatchedCall call)
    {
        ArgumentNullException.ThrowIfNull(call);
        var rows = RowsOf(call);
        var tensors = new InferenceTensor[_tensors.Count];
        for (var i = 0; i < tensors.Length; i++)
        {
            var (name, isOutput, column) = _tensors[i];
            var found = (isOutput ? call.Outputs : call.Inputs.Concat(call.Keys)).FirstOrDefault(
                t => t.Name == name
            );
            if (found is null || !column.Fits(found) || found.Shape[0] != rows)
                return false;
            tensors[i] = found;
        }
        if (Wanted(call).Count() != _wanted)
            return false;
        for (var i = 0; i < tensors.Length; i++)
            _tensors[i].Column.Add(tensors[i]);
        for (var row = 0; row < rows; row++)
        {
            _about[0].Add(call.CallId);
            _about[1].Add(row);
            _about[2].Add(call.At.ToUnixTimeMilliseconds());
            _about[3].Add(call.Version.Version);
            _about[4].Add(call.Reference.Length == 0 ? null : call.Reference);
            _caller.Add(call.Caller);
            _splits.Add(_splitter.Assign(Hash(call.CallId, row), ""));
        }
        Bytes += BytesOf(call);
        return true;
    }

    /// <summary>Returns the rows in the columns of <see cref="Schema"/>.</summary>
    /// <param name="createFilter">Creates a filter, which also sees the excluded columns that may say whose row it is.</param>
    public DatasetBatch ToBatch(Func<IReadOnlyList<DatasetColumn>, IRowFilter>? createFilter = null)
    {
        var logged = Schema;
        var byExclusion = _tensors.ToLookup(t => IsExcluded(t.Tensor), t => t.Column);
        var batch = new DatasetBatch(
            Rows,
            [.. _splits],
            [
                .. _about.Select(c => c.ToBatch()),
                .. _policy.Caller ? [_caller.ToBatch()] : Array.Empty<ColumnBatch>(),
                .. byExclusion[false].Concat(byExclusion[true]).Select(c => c.ToBatch()),
            ]
        );
        if (createFilter is not null)
            batch = createFilter([.. logged, .. byExclusion[true].Select(c => c.Column)])
                .Apply(batch);
        return batch with { Columns = [.. batch.Columns.Take(logged.Count)] };
    }

    private bool IsExcluded(string tensor) => _policy.Exclude.Contains(LookupKeys.ColumnOf(tensor));

    private IEnumerable<(InferenceTensor Tensor, bool IsOutput)> Wanted(WatchedCall call) =>
        call
            .Inputs.Concat(call.Keys)
            .Select(tensor => (tensor, isOutput: false))
            .Concat(call.Outputs.Select(tensor => (tensor, isOutput: true)))
            .Where(t =>
                PayloadColumn.For("", t.tensor) is { Column.Kind: var kind }
                && t.tensor.Shape[0] == RowsOf(call)
                && (
                    !IsExcluded(t.tensor.Name)
                    || (
                        !t.isOutput
                        && kind is ColumnKind.Text or ColumnKind.Integer or ColumnKind.Number
                    )
                )
            );

    private static int RowsOf(WatchedCall call) =>
        call.Inputs.Count == 0 ? 0 : TensorElement.Rows(call.Inputs[0]);

    private static ulong Hash(string id, int row)
    {
        var hash = (ulong)row;
        foreach (var c in id)
            hash = SplitMix64.Hash(hash ^ c);
        return hash;
    }
}
