using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Inference;
using OrleansMl.Core.OnnxFiles;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Importing;
using OrleansMl.Engines.Onnx.Models;

namespace OrleansMl.Engines.Onnx.Serving;

// Reads the models of other tools: unites their files, rewrites their graphs and tests them.
internal sealed partial class OnnxInferenceEngine
{
    private ForeignModel ReadHere(IReadOnlyList<ModelSourceFile> files, string target)
    {
        var name = files[0].Name;
        var original = UniteFiles(files, target);
        using var file = File.OpenRead(original);
        var graph = ReadOutline(file, name);
        var rewrite = new GraphRewrite(graph);
        var isRewritten = target.Length > 0 && rewrite.IsNeeded;
        var path = isRewritten ? $"{target}.rewritten" : original;
        try
        {
            if (isRewritten)
                rewrite.Write(path, keepZipMaps: false);
        }
        catch (InvalidDataException error)
        {
            throw OnnxErrors.InvalidModel(name, error.Message, error);
        }

        using var opened = Open(path, name, out var outline);
        var signature = OnnxSignature.Of(opened, outline);
        using var session = new OnnxInferenceSession(opened, signature, _options.MaxOutputBytes)
        {
            Arena = ArenaOf(outline),
        };
        using var limit = new Deadline(_time, _options.LoadTimeout, session.Terminate);
        var metadata = outline.Facts;
        var probe = ModelProbe.Find(session, metadata, out var rejection);
        if (limit.Passed)
            throw TooSlow("first run", rejection!);

        signature = probe is null ? signature : OnnxSignature.Correct(signature, probe.Outputs);
        var model = new ForeignModel(
            path,
            signature,
            metadata,
            probe is null ? rejection!.Message : null
        );
        if (target.Length == 0)
            return model;

        var runs =
            probe is not null && (graph.IsTabular || isRewritten)
                ? probe.Vary(session, metadata)
                : [];
        model = model with { Measured = Measure(signature, graph, session, runs) };
        if (!isRewritten)
            return model;

        return model with
        {
            OriginalPath = original,
            Notes =
            [
                .. DescribeRewrite(rewrite),
                CheckRewrite(rewrite, files[0] with { Path = original }, target, runs),
            ],
        };
    }

    private static ModelSignature Measure(
        ModelSignature signature,
        GraphOutline graph,
        IInferenceSession session,
        IReadOnlyList<ModelProbe> runs
    )
    {
        if (!graph.IsTabular)
            return MeasuredSignature.WithAnyRows(signature);

        signature = TaskDetection.Describe(signature, graph);
        if (runs.Count > 0)
        {
            signature = MeasuredSignature.WithTrueShapes(signature, session, runs[0]);
            signature = MeasuredSignature.WithRequiredColumns(signature, session, runs[0]);
        }
        return MeasuredSignature.WithAnyRows(MeasuredSignature.WithProbabilities(signature, runs));
    }

    private static IEnumerable<string> DescribeRewrite(GraphRewrite rewrite)
    {
        foreach (var zipMap in rewrite.ZipMaps)
            yield return $"ZipMap was removed from the ONNX graph, so the output '{zipMap.Name}' is a tensor with one column per class.";
        if (rewrite.Locale is { } locale)
            yield return $"The text locale {locale} was replaced by {GraphRewrite.PortableLocale}, which needs no installation.";
    }

    /// <summary>Compares the rewritten graph's test runs with the original, and returns a sentence about the result.</summary>
    private string CheckRewrite(
        GraphRewrite rewrite,
        ModelSourceFile original,
        string target,
        IReadOnlyList<ModelProbe> runs
    )
    {
        if (runs.Count == 0)
            return "The rewritten graph was not compared with the original, because the model rejected synthetic inputs.";

        using var unchanged = TryOpen(original);
        if (unchanged is null && rewrite.ZipMaps.Count == 0)
            return "The rewritten graph was not compared with the original, because this machine cannot load the original graph.";

        using var repaired = unchanged is null
            ? OpenRepaired(rewrite, original, $"{target}.repaired")
            : null;
        using var options = new RunOptions
        {
            LogSeverityLevel = OrtLoggingLevel.ORT_LOGGING_LEVEL_FATAL,
        };
        using var limit = new Deadline(_time, _options.LoadTimeout, () => options.Terminate = true);
        foreach (var run in runs)
            RewriteCheck.Compare(unchanged ?? repaired!, options, rewrite.ZipMaps, run);

        var repair = rewrite.Locale is null ? "32-bit probabilities" : "the new locale";
        return $"The rewritten graph returned the same outputs as the original{(unchanged is null ? $" (loaded with {repair})" : "")} for {runs.Count} test inputs.";
    }

    private InferenceSession? TryOpen(ModelSourceFile model)
    {
        try
        {
            return Open(model.Path, model.Name, out _);
        }
        catch (InvalidInputException)
        {
            // ONNX Runtime loads neither a ZipMap of doubles nor a locale that is not installed.
            return null;
        }
    }

    private InferenceSession OpenRepaired(
        GraphRewrite rewrite,
        ModelSourceFile original,
        string path
    )
    {
        rewrite.Write(path, keepZipMaps: true);
        return Open(path, original.Name, out _);
    }

    // Every version is stored as a single file.
    private string UniteFiles(IReadOnlyList<ModelSourceFile> files, string target)
    {
        CheckSize(files[0].Name, new FileInfo(files[0].Path));
        using var file = File.OpenRead(files[0].Path);
        var model = OnnxField.ModelOf(file);
        try
        {
            var tensors = ExternalTensor.Find(model);
            if (tensors.Count == 0)
                return files[0].Path;
            ModelParts.Write(files, model, tensors, target, _options.MaxModelBytes);
            return target;
        }
        catch (InvalidDataException error)
        {
            throw OnnxErrors.InvalidModel(
                files[0].Name,
                ModelFormatDetector.Describe(files[0].Path) ?? error.Message,
                error
            );
        }
    }
}
