using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Training.Tasks.Recommendations;

namespace OrleansMl.Core.Training.Tasks;

/// <summary>Translates between a task's requests and a graph whose tensors are not rows. The model's file stores it as metadata.</summary>
[JsonDerivedType(typeof(RecommendationCodec), "recommendation")]
public abstract record TaskCodec
{
    /// <summary>The key in the ONNX file's <c>metadata_props</c>.</summary>
    public const string MetadataKey = "orleansml.codec";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        // Ignoring a setting that a later release added would change the predictions.
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    /// <summary>Parses the metadata's value.</summary>
    /// <exception cref="InvalidInputException">The value is malformed.</exception>
    public static TaskCodec Parse(string json)
    {
        try
        {
            return JsonSerializer.Deserialize<TaskCodec>(json, Json)
                ?? throw new JsonException("expected an object, but found null.");
        }
        catch (Exception error) when (error is JsonException or NotSupportedException)
        {
            throw new InvalidInputException(
                $"the model's metadata '{MetadataKey}' is invalid: {error.Message}",
                error
            );
        }
    }

    /// <summary>Returns the metadata's value.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, Json);

    /// <summary>Returns the inputs and outputs that callers see.</summary>
    public abstract ModelSignature DescribeCalls();

    /// <summary>Returns the graph's own inputs and outputs.</summary>
    public abstract ModelSignature DescribeGraph();

    /// <summary>Returns the graph's outputs that the check of an export may ask for, besides those of the calls.</summary>
    public abstract IReadOnlyList<TensorSignature> DescribeScores();

    /// <summary>Answers a request whose inputs have the same number of rows, at least one.</summary>
    /// <param name="outputs">The requested outputs.</param>
    /// <param name="run">Runs the graph on its own inputs, and returns the named outputs.</param>
    /// <exception cref="InvalidInputException">A value is malformed or out of range.</exception>
    public abstract InferenceTensor[] Run(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<TensorSignature> outputs,
        Func<InferenceTensor[], string[], InferenceTensor[]> run
    );
}
