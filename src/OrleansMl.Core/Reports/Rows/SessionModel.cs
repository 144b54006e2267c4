using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Core.Reports.Rows;

/// <summary>Predicts a report's rows in a session of the serving engine.</summary>
internal sealed class SessionModel : IReportModel
{
    // Small batches keep a convolution's activations in the CPU cache.
    private const int BatchValues = 65_536;

    /// <summary>A token becomes an embedding, so it takes at least as much memory as this many numbers.</summary>
    private const int TokenCost = 64;

    private readonly IInferenceSession _session;
    private readonly DatasetInputs _mapping;
    private readonly OutputReader _reader;
    private readonly CancellationToken _stop;
    private readonly int[] _featureOfInput;
    private readonly int _batchRows;

    public SessionModel(
        IInferenceSession session,
        DatasetInputs mapping,
        OutputReader reader,
        CancellationToken stop
    )
    {
        _session = session;
        _mapping = mapping;
        _reader = reader;
        _stop = stop;
        var features = FeaturesOf(mapping);
        var positions = features.Index().ToDictionary(pair => pair.Item.Name, pair => pair.Index);
        _featureOfInput = [.. mapping.Columns.Select(column => positions[column.Name])];
        TokenColumns =
        [
            .. PackedInputs
                .Expand(mapping.Signature)
                .Inputs.Zip(mapping.Columns)
                .Where(pair => pair.Second.Kind is ColumnKind.Vector && TakesTokens(pair.First))
                .Select(pair => pair.Second.Name),
        ];
        _batchRows = Math.Clamp(BatchValues / CostOfRow(features, TokenColumns), 16, 2_048);
    }

    /// <summary>The number of rows per call of the engine.</summary>
    public int BatchRows => Math.Min(_batchRows, MaxBatchRows);

    /// <summary>A lower limit on the rows per call, for slow models.</summary>
    public int MaxBatchRows { get; init; } = int.MaxValue;

    /// <summary>The rows' image files; null if the model takes none.</summary>
    public ReportImageFiles? Images { get; init; }

    /// <summary>See <see cref="ReportContext.TokenColumns"/>.</summary>
    public IReadOnlyList<string> TokenColumns { get; }

    /// <summary>Returns the number of input values that one row counts as when a batch is sized.</summary>
    public static int CostOfRow(
        IReadOnlyList<DatasetColumn> features,
        IReadOnlyList<string> tokenColumns
    ) =>
        Math.Max(
            1,
            features.Sum(column =>
                ColumnRows.WidthOf(column) * (tokenColumns.Contains(column.Name) ? TokenCost : 1)
            )
        );

    /// <summary>Returns the columns that a model reads. Several inputs may read the same one.</summary>
    public static IReadOnlyList<DatasetColumn> FeaturesOf(DatasetInputs mapping) =>
        [.. mapping.Columns.DistinctBy(column => column.Name)];

    public ReportPredictions Predict(ReportRows rows)
    {
        List<ReportPredictions> parts =
        [
            .. Enumerable
                .Range(0, rows.Count)
                .Chunk(BatchRows)
                .Select(batch => Predict(Require(rows, batch))),
        ];
        return parts is [var only]
            ? only
            : new ReportPredictions(
                Join(parts.ConvertAll(part => part.Values)),
                parts is [{ Probabilities: not null }, ..]
                    ? Join(parts.ConvertAll(part => part.Probabilities!))
                    : null,
                _reader.Classes.Count
            );
    }

    public IReadOnlyList<InferenceTensor> Encode(ReportRows rows) =>
        Require(rows, [.. Enumerable.Range(0, rows.Count)]);

    public ReportPredictions Predict(IReadOnlyList<InferenceTensor> inputs)
    {
        _stop.ThrowIfCancellationRequested();
        return _reader.Read(_session.Run(inputs, _reader.Outputs));
    }

    /// <summary>Converts some rows to tensors, and lists those that the inputs cannot take.</summary>
    public InputRows Read(ReportRows rows, int[] positions)
    {
        var columns = Array.ConvertAll(_featureOfInput, feature => rows.Columns[feature]);
        var files = Images?.Encode(columns, positions);
        return _mapping.Read(columns, positions, files);
    }

    public ReportRows Decode(ReportRows rows) => Images?.Decode(rows, _stop) ?? rows;

    private IReadOnlyList<InferenceTensor> Require(ReportRows rows, int[] positions)
    {
        var read = Read(rows, positions);
        return read.Refused is [var first, ..]
            ? throw new InvalidInputException($"The model cannot score a row: {first.Text}.")
            : read.Tensors;
    }

    private static bool TakesTokens(TensorSignature input) =>
        !input.Datatype.StartsWith("FP", StringComparison.Ordinal)
        || GraphInput.IsAttentionMask(input.Name);

    private static double[] Join(List<double[]> parts) => [.. parts.SelectMany(part => part)];
}
