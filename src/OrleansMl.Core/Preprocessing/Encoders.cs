using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Preprocessing;

/// <summary>Recognizes encoders: models that turn one image file or text into an embedding.</summary>
public static class Encoders
{
    /// <summary>The name of an encoder's FP32 output of shape [N, D].</summary>
    public const string Output = "embedding";

    /// <summary>The name of a text encoder's auxiliary INT64 output of shape [N, 1], which counts the tokens after truncation.</summary>
    public const string TokenCount = "token_count";

    /// <summary>Returns an encoder's input, or null if the model is not an encoder.</summary>
    public static TensorSignature? InputOf(ModelSignature signature) =>
        WidthOf(signature) > 0 && signature.Inputs is [{ Preprocessed: true } input] ? input : null;

    /// <summary>Returns whether a model is an encoder and nothing else. An imported classifier can be an encoder too.</summary>
    public static bool OnlyEmbeds(ModelSignature signature) =>
        InputOf(signature) is not null
        && signature.Outputs.All(output => output.Auxiliary || output.Name is Output or TokenCount);

    /// <summary>Returns the length of a model's embeddings, or 0 if it returns none.</summary>
    public static int WidthOf(ModelSignature signature)
    {
        ArgumentNullException.ThrowIfNull(signature);
        return
            signature.Outputs.FirstOrDefault(output => output.Name == Output)
                is { Datatype: "FP32", Shape: [_, > 0 and var width] }
            ? (int)width
            : 0;
    }
}
