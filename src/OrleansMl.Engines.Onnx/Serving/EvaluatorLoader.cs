using System.Numerics;
using Microsoft.Extensions.Logging;
using OrleansMl.Core.OnnxFiles;
using OrleansMl.Engines.Onnx.Evaluator;
using OrleansMl.Engines.Onnx.Models;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>Decides whether the vectorized evaluator serves a model.</summary>
internal static partial class EvaluatorLoader
{
    private const string OwnProducer = "OrleansMl";

    /// <summary>The largest file that the evaluator reads: about a million splits.</summary>
    private const long MaxFileBytes = 32 << 20;

    /// <summary>While they are read, trees take up to this multiple of their file's size.</summary>
    private const int LoadFactor = 16;

    /// <summary>Gives a session the evaluator if it agrees with ONNX Runtime. Otherwise returns the reason.</summary>
    public static string? TryAttach(
        OnnxInferenceSession session,
        string path,
        GraphOutline outline,
        OnnxEngineOptions options,
        ILogger logger
    )
    {
        if (!options.UseVectorizedEvaluator)
            return $"Onnx:{nameof(OnnxEngineOptions.UseVectorizedEvaluator)} is false.";
        if (outline.Producer != OwnProducer || session.Signature.RowByRow)
            return Unsupported("imported models");
        var maxBytes = Math.Min(
            MaxFileBytes,
            (options.MaxMemoryBytes ?? long.MaxValue) / LoadFactor
        );
        if (outline.Model.Length > maxBytes)
            return Unsupported($"files of more than {maxBytes:N0} bytes");

        string? failure;
        try
        {
            using var file = File.OpenRead(path);
            var compiler = new GraphCompiler(
                GraphOutline.Read(OnnxField.ModelOf(file)),
                Vector.IsHardwareAccelerated
            );
            var (evaluator, probe) = compiler.Compile(session.Signature, options.MaxOutputBytes);
            failure = EvaluatorCheck.FindDifference(evaluator, session, probe);
            if (failure is null)
            {
                session.Evaluator = evaluator;
                return null;
            }
        }
        catch (NotSupportedException unsupported)
        {
            return Unsupported(unsupported.Message);
        }
        catch (Exception error)
        {
            // ONNX Runtime has loaded the model, so nothing here may keep it from serving, not even a lack of memory.
            failure = error.Message.TrimEnd('.');
        }

        LogFailed(logger, Path.GetFileName(path), failure);
        return $"The vectorized evaluator failed its check against ONNX Runtime: {failure}.";

        static string Unsupported(string feature) =>
            $"The vectorized evaluator does not support {feature}.";
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "ONNX Runtime serves {Model}, because the vectorized evaluator failed its check: {Failure}"
    )]
    private static partial void LogFailed(ILogger logger, string model, string failure);
}
