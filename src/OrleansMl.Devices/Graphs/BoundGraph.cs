using Microsoft.ML.OnnxRuntime;
using Microsoft.ML.OnnxRuntime.Tensors;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Inputs;
using OrleansMl.Devices.Providers;

namespace OrleansMl.Devices.Graphs;

/// <summary>A graph bound to a device's weights, which it reads in place. Cancellation stops a run at its next operator.</summary>
internal sealed class BoundGraph : IDisposable
{
    // An extra run costs about as much as this many tokens, plus the time to sum its gradients.
    private const int TokensPerRun = 48;
    private const int WeightsPerToken = 50_000;

    // OrtMemoryInfo.DefaultInstance has the memory type CpuOutput, with which the WebGPU plug-in aborts the process for some graphs.
    private static readonly OrtMemoryInfo CpuMemory = new(
        OrtMemoryInfo.allocatorCPU,
        OrtAllocatorType.DeviceAllocator,
        0,
        OrtMemType.Default
    );

    private readonly GraphSession _session;
    private readonly (IGraphBackend? Engine, DeviceFile Graph) _backend;
    private readonly Column[] _columns;
    private readonly int[] _padded;
    private readonly int[] _unpadded;
    private readonly OrtValue[] _inputs;
    private readonly List<OrtValue> _weights = [];

    /// <summary>The inputs that change with each batch. The column is -1 for an output of the frozen encoder.</summary>
    private readonly List<(int Input, int Column)> _feeds = [];
    private readonly int _runCost;
    private readonly RunOptions _options;
    private readonly Interruption _interruption;
    private readonly CancellationTokenRegistration _cancellation;

    public BoundGraph(
        GraphModel model,
        DeviceFile graph,
        DeviceWeights? weights,
        Interruption interruption
    )
    {
        interruption.Check();
        _session = model.Load(graph);
        _backend = (model.Backend, graph);
        _columns =
        [
            .. model
                .Columns.Where(column => column.Tensors.Any(_session.Inputs.Contains))
                .Select(column =>
                    graph == model.Manifest.Inference ? column.ForPrediction() : column
                ),
        ];
        _padded = [.. Enumerable.Range(0, _columns.Length).Where(i => _columns[i].IsPadded)];
        _unpadded = [.. Enumerable.Range(0, _columns.Length).Except(_padded)];
        _runCost = TokensPerRun + ((weights?.Values.Length ?? 0) / WeightsPerToken);

        var trained = model.Manifest.Parameters.Concat(model.Manifest.Statistics).ToHashSet();
        _inputs = new OrtValue[_session.Inputs.Count];
        foreach (var (input, name) in _session.Inputs.Index())
        {
            if (weights is not null && trained.Contains(name))
            {
                var pinned = Pin(weights, name);
                _inputs[input] = pinned;
                _weights.Add(pinned);
            }
            else
                _feeds.Add(
                    (input, Array.FindIndex(_columns, column => column.Tensors.Contains(name)))
                );
        }

        _interruption = interruption;
        _options = new RunOptions { LogSeverityLevel = OrtLoggingLevel.ORT_LOGGING_LEVEL_FATAL };
        _cancellation = interruption.Token.Register(() => _options.Terminate = true);
    }

    public IReadOnlyList<string> Outputs => _session.Outputs;

    public EncodedRow Encode(IReadOnlyDictionary<string, object?> example, int index) =>
        new(index, Array.ConvertAll(_columns, column => column.Encode(example, index)));

    /// <summary>Returns the rows with their tensors padded as the manifest says.</summary>
    public List<EncodedRow> Pad(IReadOnlyList<EncodedRow> rows) =>
        TensorPadding.Pad(_columns, rows);

    /// <summary>Groups rows that can run together. With <paramref name="byLength"/>, short texts run separately where that saves padding.</summary>
    public IEnumerable<EncodedRow[]> Split(IReadOnlyList<EncodedRow> rows, bool byLength = true)
    {
        List<List<EncodedRow>> groups = [];
        foreach (var row in rows)
        {
            if (groups.Find(group => HaveEqualShapes(group[0], row)) is { } found)
                found.Add(row);
            else
                groups.Add([row]);
        }

        return byLength && _padded.Length > 0
            ? groups.SelectMany(group => SplitByLength([.. group.OrderByDescending(CountTokens)]))
            : groups.Select(group => group.ToArray());
    }

    /// <summary>Runs one group from <see cref="Split"/>.</summary>
    /// <exception cref="InvalidInputException">The graph failed on these rows.</exception>
    public IDisposableReadOnlyCollection<OrtValue> Run(
        EncodedRow[] rows,
        IReadOnlyList<string> outputs
    )
    {
        _interruption.Check();
        try
        {
            foreach (var (input, column) in _feeds)
            {
                var name = _session.Inputs[input];
                _inputs[input] =
                    column < 0
                        ? Column.Stack(
                            TensorElementType.Float,
                            Array.ConvertAll(rows, row => row.Features![name])
                        )
                        : _columns[column]
                            .CreateTensor(name, Array.ConvertAll(rows, row => row.Cells[column]));
            }
            return _backend is ({ } backend, var graph)
                ? BackendOutputs.Run(backend, graph, _session.Inputs.Zip(_inputs), outputs, () =>
                    RunSession(outputs)
                )
                : RunSession(outputs);
        }
        catch (OnnxRuntimeException error)
        {
            _interruption.Token.ThrowIfCancellationRequested();
            throw new InvalidInputException(
                $"The model failed on the batch of examples {string.Join(", ", rows.Select(row => row.Index).Order())}: {error.Message}",
                error
            );
        }
        finally
        {
            foreach (var (input, _) in _feeds)
                _inputs[input]?.Dispose();
        }
    }

    public void Dispose()
    {
        _cancellation.Dispose();
        _options.Dispose();
        _weights.ForEach(tensor => tensor.Dispose());
    }

    private static OrtValue Pin(DeviceWeights weights, string name)
    {
        var (start, length) = weights.IndexOf(name);
        return OrtValue.CreateTensorValueFromMemory(
            CpuMemory,
            weights.Values.AsMemory(start, length),
            [.. weights.ShapeOf(name)]
        );
    }

    private IDisposableReadOnlyCollection<OrtValue> RunSession(IReadOnlyList<string> outputs) =>
        _session.Run(_options, _inputs, outputs);

    private bool HaveEqualShapes(EncodedRow first, EncodedRow second) =>
        Array.TrueForAll(_unpadded, i => first.Cells[i].Shape.SequenceEqual(second.Cells[i].Shape));

    private long CountTokens(EncodedRow row) => _padded.Sum(i => row.Cells[i].Shape[0]);

    /// <summary>Cuts rows of descending length where that saves the most padding, as long as the saving pays for another run.</summary>
    private IEnumerable<EncodedRow[]> SplitByLength(EncodedRow[] rows)
    {
        var longest = CountTokens(rows[0]);
        var (saving, cut) = rows.Select(
                (row, i) => ((longest - CountTokens(row)) * (rows.Length - i), i)
            )
            .Max();
        return saving > _runCost
            ? SplitByLength(rows[..cut]).Concat(SplitByLength(rows[cut..]))
            : [rows];
    }
}
