using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving.Importing;
using OrleansMl.Engines.Onnx.Batches;

namespace OrleansMl.Engines.Onnx.Serving;

// Makes the fixed batch size of an imported model dynamic.
internal sealed partial class OnnxInferenceEngine
{
    /// <summary>Returns the rewritten model if it proves equal, and otherwise the same model with a note. One session is open at a time.</summary>
    private ForeignModel WithDynamicBatch(ForeignModel model, string name, string target)
    {
        if (DynamicBatchProof.FindFixedSize(model.Signature) is not { } size)
            return model;

        var path = $"{target}.dynamic";
        try
        {
            if (model.Refusal is not null)
                throw new InvalidDataException("the model rejected synthetic inputs.");

            var proof = Use(model.Path, name, session =>
                DynamicBatchProof.Record(session, model.Facts)
            );
            var graph = OnnxModel.Read(() => File.OpenRead(model.Path));
            Write(GraphTrace.Instrument(graph), path);
            var trace = Use(path, name, session => new GraphTrace(session.Run(proof.Example, [])));

            DynamicBatchRewrite.Apply(graph, trace, size);
            Write(graph, path);
            var sizes = Use(path, name, proof.Verify);
            return model with
            {
                Path = path,
                OriginalPath = model.OriginalPath ?? model.Path,
                Signature = MeasuredSignature.WithDynamicBatch(model.Signature),
                Measured = MeasuredSignature.WithDynamicBatch(model.Measured ?? model.Signature),
                FixedBatch = model,
                Notes =
                [
                    .. model.Notes,
                    $"The batch size was fixed at {size} and is now dynamic. The rewritten graph returned the same outputs as the original for batches of {string.Join(", ", sizes)} rows.",
                ],
            };
        }
        catch (Exception error) when (IsFailedAttempt(error))
        {
            File.Delete(path);
            var reason =
                error is InvalidDataException
                    ? error.Message
                    : $"the attempt failed: {error.Message}";
            var effect =
                model.Measured?.RowByRow == true ? ", so requests run one row at a time" : "";
            var note =
                $"The first dimension of the inputs stays fixed at {size}{effect}. It could not be made dynamic, because {reason.TrimEnd('.')}.";
            return model with { Notes = [.. model.Notes, note] };
        }

        static void Write(OnnxModel graph, string path)
        {
            using var file = File.Create(path);
            graph.Write(file);
        }
    }

    /// <summary>The model runs as it is, so not even shapes that the rules did not foresee may fail its import.</summary>
    private static bool IsFailedAttempt(Exception error) =>
        error
            is InvalidDataException
                or InvalidInputException
                or ArgumentException
                or ArithmeticException
                or IndexOutOfRangeException
                or KeyNotFoundException;

    private T Use<T>(string path, string name, Func<IInferenceSession, T> use)
    {
        using var opened = Open(path, name, out var outline);
        var signature = OnnxSignature.Of(opened, outline);
        using var session = new OnnxInferenceSession(opened, signature, _options.MaxOutputBytes)
        {
            Arena = ArenaOf(outline),
        };
        using var limit = new Deadline(_time, _options.LoadTimeout, session.Terminate);
        return use(session);
    }
}
