using System.Buffers;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Events;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.Events;

/// <inheritdoc/>
internal sealed class PredictionJson : IPredictionJson
{
    public IReadOnlyList<InferenceTensor> ReadInstances(
        ReadOnlyMemory<byte> utf8,
        ModelSignature signature,
        int maxInstances,
        ICollection<CellNote>? unseen = null,
        InstanceNames? names = null
    ) =>
        Read(() =>
        {
            // The memory is not returned to the pool, since the caller may keep the tensors indefinitely.
            var parsed = InstanceReader.Read(
                utf8.Span,
                signature,
                maxInstances,
                new TensorMemory(),
                names
            );
            foreach (var note in parsed.Unseen)
                unseen?.Add(note);
            return parsed.Inputs;
        });

    public IInstanceWriter? CreateInstanceWriter(ModelSignature signature, int instances) =>
        ScalarInstanceWriter.Supports(signature)
            ? new ScalarInstanceWriter(ModelInputs.Of(signature), instances)
            : null;

    public void WritePredictions(
        IBufferWriter<byte> target,
        InferenceResponse response,
        ModelSignature signature
    ) => PredictionWriter.Write(target, response, signature, []);

    public InferenceRequest ReadInference(ReadOnlyMemory<byte> utf8, ModelSignature signature) =>
        Read(() =>
        {
            // The memory is not returned to the pool, since the caller may keep the request indefinitely.
            var parsed = InferenceRequestReader.Read(utf8.Span, new TensorMemory());
            if (parsed.Missing.Count > 0)
                TensorElements.CheckMissing(signature, parsed.Missing);
            return parsed.Request;
        });

    public void WriteInference(IBufferWriter<byte> target, InferenceResponse response) =>
        InferenceResponseWriter.Write(target, response, [], [], response.Id);

    // Errors that the gateway maps to 400 or 501 are invalid input here.
    private static T Read<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is JsonException or RequestException)
        {
            throw new InvalidInputException(e.Message, e);
        }
    }
}
