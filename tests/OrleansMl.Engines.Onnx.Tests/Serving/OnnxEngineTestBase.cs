using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Tensors;
using OrleansMl.Engines.Onnx.Serving;

namespace OrleansMl.Engines.Onnx.Tests.Serving;

/// <summary>Loads and imports models from a temporary folder that lives as long as one test.</summary>
public abstract class OnnxEngineTestBase : IDisposable
{
    private protected string Folder { get; } =
        Directory.CreateTempSubdirectory("oml-onnx-").FullName;

    public void Dispose()
    {
        Directory.Delete(Folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    private protected static OnnxInferenceEngine Engine(Action<OnnxEngineOptions>? configure = null)
    {
        var options = new OnnxEngineOptions();
        configure?.Invoke(options);
        return new OnnxInferenceEngine(
            Options.Create(options),
            TimeProvider.System,
            NullLogger<OnnxInferenceEngine>.Instance
        );
    }

    private protected string Save(byte[] model, string name = "model.onnx")
    {
        var path = Path.Combine(Folder, name);
        File.WriteAllBytes(path, model);
        return path;
    }

    private protected IInferenceSession Load(byte[] model)
    {
        var engine = Engine();
        var path = Save(model);
        return engine.Load(path, engine.ReadSignature(path));
    }

    private protected static InferenceTensor Floats(
        string name,
        long[] shape,
        params float[] values
    ) =>
        new()
        {
            Name = name,
            Datatype = "FP32",
            Shape = shape,
            Data = OnnxBytes.Raw(values),
        };

    private protected static float[] Floats(InferenceTensor tensor)
    {
        var values = new float[tensor.Data.Length / 4];
        Buffer.BlockCopy(tensor.Data.ToArray(), 0, values, 0, tensor.Data.Length);
        return values;
    }

    private protected ForeignModel Import(byte[] model) =>
        Engine()
            .Read([new ModelSourceFile("model.onnx", Save(model))], Path.Combine(Folder, "target"));
}
