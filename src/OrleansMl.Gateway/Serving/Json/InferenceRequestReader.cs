using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Gateway.Serving.Json;

/// <summary>Parses an Open Inference Protocol request in one pass over its UTF-8 bytes.</summary>
internal static class InferenceRequestReader
{
    public const int MaxDepth = 100;
    public const int MaxRank = 64;

    /// <summary>Maximum number of inputs, and of requested outputs. Parsed tensors take more memory than their JSON, so they must be bounded before validation.</summary>
    public const int MaxTensors = 10_000;

    /// <summary>Reads a request without binary tensors.</summary>
    public static ParsedInferenceRequest Read(ReadOnlySpan<byte> utf8, TensorMemory memory) =>
        Read(utf8, default, memory);

    /// <summary>Reads a request with optional binary tensors.</summary>
    /// <param name="binary">The bytes after the JSON: the concatenated data of the tensors that declare a binary size.</param>
    /// <param name="memory">Allocates the tensor buffers. Binary tensors are copied only if their elements cannot be read in place.</param>
    /// <param name="signature">If set, JSON numbers are parsed as the model's datatypes; if null, as the datatypes that the request declares.</param>
    /// <exception cref="InvalidInputException">The request is invalid.</exception>
    /// <exception cref="JsonException">The JSON is malformed.</exception>
    public static ParsedInferenceRequest Read(
        ReadOnlySpan<byte> utf8,
        ReadOnlyMemory<byte> binary,
        TensorMemory memory,
        ModelSignature? signature = null
    )
    {
        var cursor = new JsonCursor(utf8, MaxDepth);
        try
        {
            return Read(ref cursor, new BinaryTensors(binary, memory), memory, signature);
        }
        catch (JsonException) when (cursor.HasSkipped)
        {
            // The error's position omits skipped bytes. Reparse to get the correct position.
            var reader = new Utf8JsonReader(utf8, new JsonReaderOptions { MaxDepth = MaxDepth });
            while (reader.Read()) { }
            throw;
        }
    }

    private static ParsedInferenceRequest Read(
        ref JsonCursor cursor,
        BinaryTensors binary,
        TensorMemory memory,
        ModelSignature? signature
    )
    {
        ref var reader = ref cursor.Reader;
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
            throw Invalid("Expected the body to be a JSON object with 'inputs'.");
        string? id = null;
        List<InferenceTensor>? inputs = null;
        List<RequestedOutput>? outputs = null;
        List<MissingElement>? missing = null;
        var parameters = RequestParameters.None;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals("inputs"u8))
            {
                if (inputs is not null)
                    throw Invalid("'inputs' was given twice.");
                inputs = ReadInputs(ref cursor, binary, memory, signature, ref missing);
            }
            else if (reader.ValueTextEquals("outputs"u8))
            {
                outputs = ReadOutputs(ref reader);
            }
            else if (reader.ValueTextEquals("id"u8))
            {
                id = ReadText(ref reader, new("id"));
            }
            else if (reader.ValueTextEquals("parameters"u8))
            {
                parameters = RequestParameters.Read(ref reader);
            }
            else
            {
                // The protocol allows unknown properties.
                reader.Skip();
            }
        }
        if (inputs is null)
            throw Invalid("'inputs' is missing: expected an array of tensors.");
        // Makes the reader reject trailing content.
        reader.Read();
        binary.RequireEnd();
        return new ParsedInferenceRequest(
            new InferenceRequest
            {
                Id = id,
                Inputs = inputs,
                Outputs = Names(outputs),
                Parameters = parameters.Inference,
                Memory = memory,
            },
            outputs ?? [],
            missing ?? [],
            parameters.IsOutputBinary
        );
    }

    private static string[] Names(List<RequestedOutput>? outputs)
    {
        if (outputs is null or [])
            return [];
        var names = new string[outputs.Count];
        for (var i = 0; i < names.Length; i++)
            names[i] = outputs[i].Name;
        return names;
    }

    private static List<InferenceTensor> ReadInputs(
        ref JsonCursor cursor,
        BinaryTensors binary,
        TensorMemory memory,
        ModelSignature? signature,
        ref List<MissingElement>? missing
    )
    {
        EnterArray(ref cursor.Reader, new("inputs"));
        var inputs = new List<InferenceTensor>(4);
        while (cursor.Reader.Read() && cursor.Reader.TokenType != JsonTokenType.EndArray)
        {
            if (inputs.Count == MaxTensors)
                throw TooMany("inputs");
            inputs.Add(
                InputTensorReader.Read(
                    ref cursor,
                    inputs.Count,
                    binary,
                    memory,
                    signature,
                    ref missing
                )
            );
        }
        return inputs;
    }

    private static List<RequestedOutput> ReadOutputs(ref Utf8JsonReader reader)
    {
        EnterArray(ref reader, new("outputs"));
        var outputs = new List<RequestedOutput>(4);
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            if (reader.TokenType != JsonTokenType.StartObject)
                throw Invalid($"outputs[{outputs.Count}]: expected an object with 'name'.");
            if (outputs.Count == MaxTensors)
                throw TooMany("outputs");
            string? name = null;
            var parameters = default(TensorParameters);
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                if (reader.ValueTextEquals("name"u8))
                    name = ReadText(ref reader, new("outputs", outputs.Count, ".name"));
                else if (reader.ValueTextEquals("parameters"u8))
                    parameters = TensorParameters.Read(ref reader, new("outputs", outputs.Count));
                else
                    reader.Skip();
            }
            outputs.Add(
                new RequestedOutput(
                    name ?? throw Invalid($"outputs[{outputs.Count}]: 'name' is missing."),
                    parameters.Classes,
                    parameters.IsBinary
                )
            );
        }
        return outputs;
    }

    /// <summary>Reads a string or null.</summary>
    public static string? ReadText(ref Utf8JsonReader reader, in JsonPlace where)
    {
        reader.Read();
        if (reader.TokenType == JsonTokenType.Null)
            return null;
        if (reader.TokenType != JsonTokenType.String)
            throw Invalid($"{where}: expected a string, got {reader.TokenType}.");
        try
        {
            return reader.GetString();
        }
        catch (InvalidOperationException)
        {
            throw Invalid($"{where}: the string is not valid UTF-8.");
        }
    }

    /// <summary>Reads the beginning of an array.</summary>
    public static void EnterArray(ref Utf8JsonReader reader, in JsonPlace where)
    {
        reader.Read();
        if (reader.TokenType != JsonTokenType.StartArray)
            throw Invalid($"{where}: expected an array, got {reader.TokenType}.");
    }

    public static InvalidInputException TooMany(string what) =>
        new($"{what}: expected at most {MaxTensors} tensors.");

    private static InvalidInputException Invalid(string message) => new(message);
}
