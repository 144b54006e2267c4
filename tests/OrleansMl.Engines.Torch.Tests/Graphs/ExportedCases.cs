using OrleansMl.Engines.Torch.Tests.Native;

namespace OrleansMl.Engines.Torch.Tests.Graphs;

/// <summary>Has PyTorch export all parity cases once, in one process, because importing it takes longer than a small export.</summary>
public sealed class ExportedCases : IDisposable
{
    private static readonly string[] Architectures =
    [
        "resnet18",
        "mobilenet_v3",
        "efficientnet_b0",
        "convnext",
        "vit",
        "densenet",
        "shufflenet",
        "unet",
        "bert",
        "distilbert",
        "llama",
        "lstm",
        "gated",
        "shared",
        "signal",
        "volume",
    ];

    /// <summary>The newer exporter is too slow for these in every run.</summary>
    private static readonly string[] SlowArchitectures = ["swin", "gpt2", "transformer"];

    // The newer exporter fails on a GRU with a dynamic batch size.
    private static readonly string[] OtherCases =
    [
        "resnet18/script/8",
        "unet/script/11",
        "lstm/script/9",
        "gru/script/17",
        "convnext/script/12",
        "bert/script/14",
        "bert_lora/script/17",
        "packed/script/17",
        "gated/unoptimized/18",
        "llama/dynamo/23",
    ];

    private static readonly bool IsFull =
        Environment.GetEnvironmentVariable("OML_TEST_FULL_SIZE") == "1";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-graphs-");
    private readonly Lazy<bool> _isExported;

    public ExportedCases() => _isExported = new(Export);

    /// <summary>The cases, as architecture/exporter/opset.</summary>
    /// <remarks>The optimizer of onnxscript 0.5.6 gives one bias to two convolutions that share an input, so two networks are exported without it.</remarks>
    public static IEnumerable<string> Names =>
        [
            .. Architectures.Concat(SlowArchitectures).Select(name => $"{name}/script/17"),
            .. Architectures
                .Concat(IsFull ? SlowArchitectures : [])
                .Select(name =>
                    name is "resnet18" or "shufflenet"
                        ? $"{name}/unoptimized/20"
                        : $"{name}/dynamo/20"
                ),
            .. OtherCases,
        ];

    /// <summary>Returns a case's folder. It skips the test if Python lacks a package.</summary>
    public string FolderOf(string name)
    {
        Assert.SkipUnless(
            _isExported.Value,
            "Python lacks torchvision, transformers or onnxscript: run scripts/python-env."
        );

        var folder = Path.Combine(_folder.FullName, name);
        var error = Path.Combine(folder, "error.txt");
        Assert.False(File.Exists(error), File.Exists(error) ? File.ReadAllText(error) : "");
        return folder;
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private bool Export()
    {
        if (TestPython.FindPackages("torchvision", "transformers", "onnxscript") is null)
            return false;

        var script = Path.Combine(
            RepositoryRoot.Path,
            "tests",
            "OrleansMl.Engines.Torch.Tests",
            "Graphs",
            "export_cases.py"
        );
        TestPython.Run([script, _folder.FullName, IsFull ? "full" : "small", .. Names]);
        return true;
    }
}
