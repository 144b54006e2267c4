using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving;
using OrleansMl.Engines.Onnx.Batches;
using OrleansMl.Engines.Onnx.Evaluator;
using OrleansMl.Engines.Onnx.Serving.Acceleration;
using OrleansMl.Engines.Onnx.Serving.Preprocessing;
using OrleansMl.Engines.Onnx.Serving.Sharing;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>A model version in ONNX Runtime. Calls run concurrently on their callers' threads.</summary>
internal sealed partial class OnnxInferenceSession(
    InferenceSession session,
    ModelSignature signature,
    long maxOutputBytes,
    AcceleratorRunner? device = null
) : IInferenceSession
{
    private const int SmallCallBytes = 4096;

    private readonly CallGate _gate = new();
    private readonly RunOptions _options = CreateRunOptions();
    private readonly RunOptions? _shrinking;
    private readonly string[] _outputs = [.. signature.Outputs.Select(o => o.Name)];
    private readonly NativeNames _names = new(session);
    private readonly IPreprocessor? _preprocessor =
        CodecPreprocessor.Read(session) is { } codec ? new CodecPreprocessor(codec, maxOutputBytes)
        : PreprocessedSignature.Read(session) is { } preprocessing
            ? new Preprocessor(preprocessing, session, maxOutputBytes, device?.MaxRows ?? 0)
        : null;
    private readonly int _required = signature.Inputs.Count(input => !input.Optional);

    /// <summary>The most rows of one run, for a graph that was imported with a fixed batch size; otherwise 0.</summary>
    private readonly int _rowsPerRun = signature.RowByRow ? 1 : ReadRowsPerRun(session);

    public ModelSignature Signature => signature;

    public long? InlineVolume { get; set; }

    /// <summary>Computes the calls that it accepts, in place of ONNX Runtime. Set while the model loads.</summary>
    public GraphEvaluator? Evaluator { get; set; }

    /// <summary>Why the session has no evaluator.</summary>
    public string? Fallback { get; set; }

    public SessionEngine Engine =>
        Evaluator is { } evaluator
            ? new(SessionEngine.Vectorized, Bytes: evaluator.Bytes)
            : new(SessionEngine.OnnxRuntime, Fallback);

    /// <summary>The shared weights, which this instance releases.</summary>
    public WeightGroupLease? Shared { get; init; }

    /// <summary>The limit from whose arena the session allocates, if any, and the estimated size of its weights there.</summary>
    public (NativeMemoryLimit Limit, long Weights)? Arena
    {
        get;
        init
        {
            field = value;
            if (value is not { } arena)
                return;

            arena.Limit.AddWeights(arena.Weights);
            _shrinking = CreateRunOptions();
            NativeMemoryLimit.Shrink(_shrinking);
        }
    }

    public SharedWeights? SharedWeights => Shared?.Weights;

    /// <summary>Fails all in-flight and future calls.</summary>
    public void Terminate()
    {
        _options.Terminate = true;
        _shrinking?.Terminate = true;
    }

    public IReadOnlyList<InferenceTensor> Run(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        TensorMemory? memory = null
    )
    {
        // The evaluator has only managed memory, so it needs no protection from disposal.
        if (Evaluator?.TryRun(inputs, outputs, memory) is { } evaluated)
            return evaluated;

        if (!_gate.TryEnter())
            throw new UnavailableException(
                "the model version is being unloaded; retry the request to load it again."
            );
        try
        {
            var wanted = outputs.Count == 0 ? _outputs : outputs;
            return
                _rowsPerRun > 0
                && inputs is [{ Shape: [var rows, ..] }, ..]
                && (rows == 0 || rows > _rowsPerRun)
                ? RunRows(inputs, wanted, memory)
                : RunInside(inputs, wanted, memory);
        }
        finally
        {
            _gate.Exit();
        }
    }

    public void Dispose()
    {
        Evaluator = null;
        if (!_gate.CloseAndWait())
            return;
        lock (device?.Device.GetLifetimeGate() ?? new Lock())
        {
            if (device?.Device.IsLost is true)
                Abandon(session);
            else
                session.Dispose();
        }
        Shared?.Dispose();
        Arena?.Limit.AddWeights(-Arena.Value.Weights);
        _options.Dispose();
        _shrinking?.Dispose();
        _gate.Dispose();
    }

    private static RunOptions CreateRunOptions() =>
        new() { LogSeverityLevel = OrtLoggingLevel.ORT_LOGGING_LEVEL_FATAL };

    // Freeing memory on a lost device throws inside a native destructor, which aborts the process
    // (https://github.com/microsoft/onnxruntime/issues/15174). The handle keeps the finalizer from trying.
    private static void Abandon(InferenceSession lost) => GCHandle.Alloc(lost);

    private static bool IsSmall(IReadOnlyList<InferenceTensor> inputs)
    {
        long bytes = 0;
        for (var i = 0; i < inputs.Count; i++)
            bytes += inputs[i].Data.Length;
        return bytes <= SmallCallBytes;
    }

    private static int ReadRowsPerRun(InferenceSession session) =>
        session.ModelMetadata.CustomMetadataMap.TryGetValue(
            DynamicBatchRewrite.RowsPerRunKey,
            out var text
        ) && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var rows)
            ? rows
            : 0;

    private InferenceTensor[] RunRows(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        TensorMemory? memory
    )
    {
        CheckNames(inputs, outputs);
        return RowByRowRun.Run(
            inputs,
            Describe(outputs),
            slice => RunInside(slice, outputs, memory: null),
            _rowsPerRun,
            maxOutputBytes,
            memory
        );
    }

    private InferenceTensor[] RunInside(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        TensorMemory? memory
    )
    {
        CheckNames(inputs, outputs);
        return _preprocessor is null
            ? RunGraph(inputs, outputs, memory)
            : _preprocessor.Run(inputs, Describe(outputs), (tensors, names) =>
                RunGraph(tensors, names, memory: null)
            );
    }

    private TensorSignature[] Describe(IReadOnlyList<string> outputs) =>
        [
            .. outputs.Select(name =>
                signature
                    .Outputs.Concat(_preprocessor?.Scores ?? [])
                    .First(output => output.Name == name)
            ),
        ];

    private InferenceTensor[] RunGraph(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        TensorMemory? memory
    ) => device is null ? RunNative(inputs, outputs, memory) : RunOnDevice(device, inputs, outputs);

    private InferenceTensor[] RunOnDevice(
        AcceleratorRunner runner,
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs
    ) => runner.Run(inputs, Describe(outputs), batch => RunNative(batch, outputs, memory: null));

    private InferenceTensor[] RunNative(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        TensorMemory? memory
    )
    {
        try
        {
            return Arena is null
                ? RunOnce(inputs, outputs, memory, _options)
                : RunInArena(inputs, outputs, memory);
        }
        catch (OnnxRuntimeException e)
        {
            if (
                device is not null
                && AcceleratorErrors.Translate(e, device.Device.Name) is { } failure
            )
                throw failure;
            throw OnnxErrors.OfRun(e);
        }
    }

    private InferenceTensor[] RunInArena(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        TensorMemory? memory
    )
    {
        // A fast call has no time to fill much memory. It may be on the thread pool, so it never waits.
        var isFast = InlineVolume > 0 && InferenceVolume.Of(signature, inputs) <= InlineVolume;
        if (!isFast)
            NativeMemoryLimit.EnterSlowCall();
        try
        {
            // Small, fast calls reuse the arena's blocks, because returning them would cost as much as the call.
            return RunOnce(
                inputs,
                outputs,
                memory,
                isFast && IsSmall(inputs) ? _options : _shrinking!
            );
        }
        catch (OnnxRuntimeException error)
            when (OnnxErrors.FindRejectedBytes(error) <= Arena!.Value.Limit.Bytes)
        {
            // The retry must not count this call as running.
        }
        finally
        {
            if (!isFast)
                NativeMemoryLimit.ExitSlowCall();
        }

        return Retry(inputs, outputs, memory, mayWait: !isFast);
    }

    // A method of its own, so that other calls do not allocate the closure.
    private InferenceTensor[] Retry(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        TensorMemory? memory,
        bool mayWait
    ) =>
        Arena!.Value.Limit.Retry(
            () => RunOnce(inputs, outputs, memory, _shrinking!),
            Arena.Value.Weights,
            mayWait
        );

    private InferenceTensor[] RunOnce(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        TensorMemory? memory,
        RunOptions options
    )
    {
        var names = new nint[inputs.Count + outputs.Count];
        using var call = new OnnxCall(inputs.Count, outputs.Count);
        for (var i = 0; i < inputs.Count; i++)
        {
            names[i] = _names[inputs[i].Name];
            call.SetInput(i, inputs[i]);
        }
        for (var i = 0; i < outputs.Count; i++)
            names[inputs.Count + i] = _names[outputs[i]];

        call.Run(session, options, names);

        var tensors = new InferenceTensor[outputs.Count];
        for (var i = 0; i < tensors.Length; i++)
            tensors[i] = call.ReadOutput(i, outputs[i], maxOutputBytes, memory);
        return tensors;
    }

    private void CheckNames(IReadOnlyList<InferenceTensor> inputs, IReadOnlyList<string> outputs)
    {
        for (var i = 0; i < signature.Inputs.Count; i++)
        {
            if (signature.Inputs[i].Optional)
                continue;
            var name = signature.Inputs[i].Name;
            // Inputs are usually in signature order, so one comparison suffices.
            if ((i >= inputs.Count || inputs[i].Name != name) && !Contains(inputs, name))
                throw new InvalidInputException($"the input '{name}' is missing.");
        }
        if (inputs.Count != _required && !AreKnown(inputs))
            throw new InvalidInputException(
                $"the request has an unknown or repeated input. It has {inputs.Count} input(s), and the model accepts {signature.Inputs.Count}: {string.Join(", ", signature.Inputs.Select(t => $"'{t.Name}'"))}."
            );
        if (ReferenceEquals(outputs, _outputs))
            return;
        foreach (var output in outputs)
        {
            if (
                !_outputs.Contains(output)
                && _preprocessor?.Scores.Any(scores => scores.Name == output) != true
            )
                throw new InvalidInputException(
                    $"unknown output '{output}'; the model's outputs are {string.Join(", ", _outputs.Select(o => $"'{o}'"))}."
                );
        }
    }

    private bool AreKnown(IReadOnlyList<InferenceTensor> inputs) =>
        inputs.Count <= signature.Inputs.Count
        && inputs.All(input => signature.Inputs.Any(known => known.Name == input.Name));

    private static bool Contains(IReadOnlyList<InferenceTensor> inputs, string name)
    {
        foreach (var input in inputs)
        {
            if (input.Name == name)
                return true;
        }
        return false;
    }
}
