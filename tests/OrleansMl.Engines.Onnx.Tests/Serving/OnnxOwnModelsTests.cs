using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Core.Tensors;
using OrleansMl.Engines.Onnx.Serving;

namespace OrleansMl.Engines.Onnx.Tests.Serving;

/// <summary>The models of ONNX's own tests (Debian: libonnx-testdata) answer here as in ONNX Runtime.</summary>
public sealed class OnnxOwnModelsTests
{
    private const string Folder = "/usr/lib/python3/dist-packages/onnx/backend/test/data";
    private const double Tolerance = 1e-3;

    private readonly OnnxInferenceEngine _engine = new(
        Options.Create(new OnnxEngineOptions { TimedCalls = 1 }),
        TimeProvider.System,
        NullLogger<OnnxInferenceEngine>.Instance
    );

    [Fact]
    public void Every_model_that_ONNX_Runtime_runs_is_loaded_and_gives_the_same_outputs()
    {
        Assert.SkipUnless(Directory.Exists(Folder), "The package libonnx-testdata is missing.");
        var verdicts = Directory
            .GetFiles(Folder, "model.onnx", SearchOption.AllDirectories)
            .Select(path =>
                (Model: Path.GetFileName(Path.GetDirectoryName(path)!), Verdict: Try(path))
            )
            .ToList();

        TestContext.Current.TestOutputHelper?.WriteLine(
            string.Join('\n', verdicts.Where(v => v.Verdict.Kind != ModelVerdictKind.Same))
        );
        Assert.True(verdicts.Count > 1_000);
        var wrong = verdicts.Where(v => v.Verdict.Kind == ModelVerdictKind.Wrong).ToList();
        Assert.True(
            wrong.Count == 0,
            string.Join('\n', wrong.Select(v => $"{v.Model}: {v.Verdict.Why}"))
        );
        Assert.True(verdicts.Count(v => v.Verdict.Kind == ModelVerdictKind.Same) > 900);
    }

    private ModelVerdict Try(string path)
    {
        ForeignModel model;
        try
        {
            model = _engine.Read([new ModelSourceFile(Path.GetFileName(path), path)], target: "");
        }
        catch (InvalidInputException error)
        {
            return Load(path) is { } rejection ? new(ModelVerdictKind.Rejected, rejection)
                : error.Message.Contains("expected a tensor", StringComparison.Ordinal)
                    ? new(ModelVerdictKind.Unnamed, error.Message)
                : new(ModelVerdictKind.Wrong, error.Message);
        }
        // NaN inputs must be allowed at import.
        var signature = model.Signature with
        {
            Inputs =
            [
                .. model.Signature.Inputs.Select(input =>
                    input with
                    {
                        AllowsMissing = input.Datatype is "FP16" or "BF16" or "FP32" or "FP64",
                    }
                ),
            ],
        };
        using var session = _engine.Load(model.Path, signature);
        foreach (
            var data in Directory.GetDirectories(Path.GetDirectoryName(path)!, "test_data_set_*")
        )
        {
            if (Compare(path, session, data) is { } why)
                return why;
        }
        return new(ModelVerdictKind.Same, "");
    }

    private static ModelVerdict? Compare(string path, IInferenceSession session, string data)
    {
        var signature = session.Signature;
        var inputs = TensorFiles.Read(
            data,
            "input",
            [.. signature.Inputs.Where(input => !input.Optional)]
        );
        IReadOnlyList<InferenceTensor> outputs;
        IReadOnlyList<InferenceTensor> checkedInputs;
        try
        {
            checkedInputs = TensorValidation.Check(
                new ModelVersionId("model", 1),
                signature,
                new InferenceRequest { Inputs = inputs }
            );
            outputs = session.Run(checkedInputs, []);
        }
        catch (InvalidInputException error)
        {
            return Run(path, inputs) is null
                ? new(ModelVerdictKind.Rejected, error.Message)
                : new(ModelVerdictKind.Wrong, error.Message);
        }
        var expected = TensorFiles.Read(data, "output", signature.Outputs);
        if (AreClose(expected, outputs))
            return null;
        // The runtime may differ from ONNX's reference. A random model differs from itself, though two draws can coincide.
        return
            Enumerable.Range(0, 20).Any(_ => !AreClose(outputs, session.Run(checkedInputs, [])))
            || (Run(path, inputs) is { } plain && AreClose(plain, outputs))
            ? null
            : new(ModelVerdictKind.Wrong, "another answer than the runtime's");
    }

    private static bool AreClose(
        IReadOnlyList<InferenceTensor> expected,
        IReadOnlyList<InferenceTensor> actual
    ) =>
        expected
            .Zip(actual)
            .All(pair =>
                pair.First.Datatype == pair.Second.Datatype
                && TensorCloseness.IsClose(pair.First, pair.Second, Tolerance, 0)
            );

    // Why the runtime can't load it; null: it can.
    private static string? Load(string path)
    {
        try
        {
            using var options = Quiet();
            using var session = new InferenceSession(path, options);
            return null;
        }
        catch (OnnxRuntimeException error)
        {
            return error.Message;
        }
    }

    private static SessionOptions Quiet() =>
        new() { LogSeverityLevel = OrtLoggingLevel.ORT_LOGGING_LEVEL_FATAL };

    // Runs the tensors directly in ONNX Runtime. Returns null if it rejects them.
    private static List<InferenceTensor>? Run(string path, List<InferenceTensor> inputs)
    {
        using var quiet = Quiet();
        using var session = new InferenceSession(path, quiet);
        using var options = new RunOptions();
        var pins = new MemoryHandle[inputs.Count];
        OrtValue[] values =
        [
            .. inputs.Select((input, i) => OnnxTensors.ToValue(input, out pins[i])),
        ];
        try
        {
            using var results = session.Run(
                options,
                [.. inputs.Select(input => input.Name)],
                values,
                session.OutputNames
            );
            return
            [
                .. session.OutputNames.Select(
                    (name, i) => OnnxTensors.ToTensor(name, results[i], int.MaxValue, null)
                ),
            ];
        }
        catch (OnnxRuntimeException)
        {
            return null;
        }
        finally
        {
            foreach (var value in values)
                value.Dispose();
            foreach (var pin in pins)
                pin.Dispose();
        }
    }
}
