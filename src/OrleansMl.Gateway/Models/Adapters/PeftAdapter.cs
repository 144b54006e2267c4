using System.Runtime.InteropServices;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Tasks.LanguageModels;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Gateway.Models.Adapters;

/// <summary>
/// A version's changes in the format of Hugging Face's PEFT. Each run starts its adapters at zero on the merged weights of the previous
/// one, so the factors of consecutive runs are concatenated, and their ranks add up.
/// </summary>
internal sealed class PeftAdapter
{
    /// <summary>The name of the configuration file.</summary>
    public const string ConfigFile = "adapter_config.json";

    /// <summary>The name of the weights file.</summary>
    public const string WeightsFile = "adapter_model.safetensors";

    private const string Prefix = "base_model.model.";
    private const string WeightSuffix = ".weight";
    private const string HubScheme = "hf://";

    private readonly OnnxModel _model;
    private readonly ILookup<string, (LoraAdapter Adapter, string WeightsPath)> _adapters;
    private readonly List<string> _savedModules;
    private readonly List<TensorProto> _savedTensors;
    private readonly int _rank;
    private readonly float _scale;

    /// <summary>Combines the runs that led to a version.</summary>
    /// <param name="version">The version's name, for errors.</param>
    /// <param name="model">The version's graph.</param>
    /// <param name="runs">The runs, newest first, none of which has an <see cref="AdapterRun.FindObstacle"/>.</param>
    /// <exception cref="InvalidInputException">The format cannot express the changes.</exception>
    public PeftAdapter(string version, OnnxModel model, IReadOnlyList<AdapterRun> runs)
    {
        _model = model;
        _savedModules =
        [
            .. runs.SelectMany(run => run.Plan.Weights)
                .Select(weight => ParentOf(weight.Name))
                .Distinct(StringComparer.Ordinal),
        ];
        if (_savedModules.Contains(""))
            throw Reject(version, "its trained final layer is not a named module");

        _savedTensors = [.. model.Graph.Initializer.Where(IsSavedParameter)];
        _adapters = runs.SelectMany(run =>
                run.Plan.Adapters.Select(adapter => (Adapter: adapter, run.WeightsPath))
            )
            .Where(each => !_savedTensors.Exists(tensor => tensor.Name == each.Adapter.Matrix.Name))
            .ToLookup(each => ModuleOf(each.Adapter)!, StringComparer.Ordinal);
        if (_adapters.Count == 0)
            throw Reject(version, "it has no adapters. Train it with 'lora'");

        CheckModules(version);
        // vLLM supports only one rank, so smaller adapters are padded with zeros.
        _rank = _adapters.Max(module => module.Sum(each => each.Adapter.Rank));
        _scale = _adapters.First().First().Adapter.Scale;
    }

    /// <summary>Writes <see cref="ConfigFile"/>.</summary>
    /// <param name="path">The file.</param>
    /// <param name="baseModel">The model that the adapter applies to: <c>hf://ORG/REPO[@REVISION]</c>, or a version.</param>
    public void WriteConfig(string path, string baseModel)
    {
        var origin = baseModel.StartsWith(HubScheme, StringComparison.Ordinal)
            ? baseModel[HubScheme.Length..].Split('@', 2)
            : [baseModel];
        var config = new Dictionary<string, object?>(StringComparer.Ordinal)
        {
            ["peft_type"] = "LORA",
            // For a classification task, PEFT would expect every module with a usual name of a head to be saved.
            ["task_type"] = LanguageModelInfo.Find(_model) is null ? null : "CAUSAL_LM",
            ["base_model_name_or_path"] = origin[0],
            ["revision"] = origin.ElementAtOrDefault(1),
            ["r"] = _rank,
            ["lora_alpha"] = _scale * _rank,
            ["target_modules"] = _adapters.Select(module => module.Key).ToList(),
            ["modules_to_save"] = _savedModules.Count > 0 ? _savedModules : null,
            ["fan_in_fan_out"] = _adapters.All(module => IsConv1D(module.First().Adapter)),
            ["lora_dropout"] = 0,
            ["bias"] = "none",
            ["inference_mode"] = true,
        };

        using var file = File.Create(path);
        using var json = new Utf8JsonWriter(file, new JsonWriterOptions { Indented = true });
        JsonSerializer.Serialize(json, config);
    }

    /// <summary>Writes <see cref="WeightsFile"/>, one module at a time.</summary>
    public void WriteWeights(string path, CancellationToken cancellationToken)
    {
        List<(string Name, IReadOnlyList<long> Shape, Func<float[]> Read)> tensors = [];
        foreach (var module in _adapters)
        {
            var first = module.First().Adapter;
            var inputs = (int)first.Down().Shape[0];
            var outputs = (int)first.Up().Shape[1];
            tensors.Add(
                ($"{module.Key}.lora_A.weight", [_rank, inputs], () => JoinDown(module, inputs))
            );
            tensors.Add(
                ($"{module.Key}.lora_B.weight", [outputs, _rank], () => JoinUp(module, outputs))
            );
        }

        foreach (var tensor in _savedTensors)
            tensors.Add((tensor.Name, [.. tensor.Dims], () => _model.ReadFloats(tensor)));

        using var target = SafetensorsTarget.Create(
            path,
            tensors.Select(tensor => (Prefix + tensor.Name, SafetensorsType.F32, tensor.Shape)),
            new Dictionary<string, string>(StringComparer.Ordinal) { ["format"] = "pt" }
        );
        foreach (var (tensor, entry) in tensors.Zip(target.Header.Entries))
        {
            cancellationToken.ThrowIfCancellationRequested();
            target.Write(entry, 0, MemoryMarshal.AsBytes<float>(tensor.Read()));
        }
    }

    /// <summary>Returns the PyTorch module whose weight an adapter corrects; null if the matrix is another parameter.</summary>
    internal static string? ModuleOf(LoraAdapter adapter) =>
        adapter.Matrix.Path.EndsWith(WeightSuffix, StringComparison.Ordinal)
        && !adapter.Matrix.Path.Contains('/', StringComparison.Ordinal)
            ? ParentOf(adapter.Matrix.Path)
            : null;

    private static string ParentOf(string path) => path[..Math.Max(0, path.LastIndexOf('.'))];

    /// <summary>GPT-2's layers store their weights as inputs × outputs.</summary>
    private static bool IsConv1D(LoraAdapter adapter) =>
        !adapter.IsTransposed && adapter.Matrix.Name == adapter.Matrix.Path;

    private static InvalidInputException Reject(string version, string reason) =>
        new($"{version} cannot be exported as a PEFT adapter, because {reason}.");

    private static float[] Read(string path, GraphWeight factor)
    {
        using var source = SafetensorsSource.Open(path);
        var entry = source.Find(factor.Name)
            ?? throw new InvalidDataException($"The weights file has no tensor '{factor.Name}'.");
        var values = new float[factor.ToSpec().Elements];
        source.Read(entry, 0, MemoryMarshal.AsBytes(values.AsSpan()));
        return values;
    }

    /// <summary>PEFT matches saved modules by suffix, so with DistilBERT's <c>classifier</c> it also expects <c>pre_classifier</c> in full.</summary>
    private bool IsSaved(string module) =>
        _savedModules.Exists(saved => module.EndsWith(saved, StringComparison.Ordinal));

    private bool IsSavedParameter(TensorProto tensor) =>
        IsSaved(ParentOf(tensor.Name)) && !_model.Literals.Contains(tensor.Name);

    private void CheckModules(string version)
    {
        // MultiheadAttention reads its output layer's weight without calling the layer, so PEFT would ignore that adapter.
        var attentions = _model
            .Graph.Initializer.Where(tensor =>
                tensor.Name.EndsWith("_proj_weight", StringComparison.Ordinal)
                || tensor.Name.EndsWith(".in_proj_bias", StringComparison.Ordinal)
            )
            .Select(tensor => ParentOf(tensor.Name))
            .ToHashSet(StringComparer.Ordinal);
        var unsupported = _adapters
            .Select(module => module.Key)
            .Where(module => attentions.Contains(ParentOf(module)) || IsSaved(module))
            .ToList();
        if (unsupported.Count > 0)
            throw Reject(
                version,
                $"PEFT would not apply the adapters on {GraphText.Names(unsupported)}. Exclude them with lora.targets"
            );
    }

    /// <summary>Returns PEFT's matrix A, rank × inputs.</summary>
    private float[] JoinDown(IEnumerable<(LoraAdapter, string)> module, int inputs)
    {
        var joined = new float[_rank * inputs];
        var start = 0;
        foreach (var (adapter, path) in module)
        {
            var down = Read(path, adapter.Down());
            for (var i = 0; i < down.Length; i++)
                joined[((start + (i % adapter.Rank)) * inputs) + (i / adapter.Rank)] = down[i];
            start += adapter.Rank;
        }

        return joined;
    }

    /// <summary>Returns PEFT's matrix B, outputs × rank, which makes up for the runs' different scales.</summary>
    private float[] JoinUp(IEnumerable<(LoraAdapter, string)> module, int outputs)
    {
        var joined = new float[outputs * _rank];
        var start = 0;
        foreach (var (adapter, path) in module)
        {
            var up = Read(path, adapter.Up());
            var factor = adapter.Scale / _scale;
            for (var i = 0; i < up.Length; i++)
                joined[(i % outputs * _rank) + start + (i / outputs)] = factor * up[i];
            start += adapter.Rank;
        }

        return joined;
    }
}
