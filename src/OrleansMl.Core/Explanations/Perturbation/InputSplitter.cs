using System.Text;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.OnnxFiles;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Core.Explanations.Perturbation;

/// <summary>Divides a model's image files into regions, and its texts into words. Thread-safe.</summary>
/// <param name="inputs">The model's preprocessed inputs.</param>
public sealed class InputSplitter(IReadOnlyList<InputPreprocessing> inputs)
{
    private readonly Dictionary<string, TextTokenizer> _tokenizers = inputs
        .OfType<TextInput>()
        .ToDictionary(input => input.Name, input => input.CreateTokenizer());

    /// <summary>The splitter of a model without preprocessing.</summary>
    public static InputSplitter None { get; } = new([]);

    /// <summary>The model's preprocessed inputs.</summary>
    public IReadOnlyList<InputPreprocessing> Inputs => inputs;

    /// <summary>Whether the model decodes image files or runs a text encoder.</summary>
    public bool HasEncoders => inputs.Count > 0;

    /// <summary>The cost of one prediction, in evaluations of a small model.</summary>
    public int Cost => Math.Max(1, inputs.Sum(input => input is ImageInput ? 40 : 10));

    /// <summary>The most rows per call that keep other requests from waiting long.</summary>
    public int MaxBatchRows => HasEncoders ? Math.Max(1, 320 / Cost) : int.MaxValue;

    /// <summary>Reads the preprocessing of an ONNX file.</summary>
    public static InputSplitter Read(Stream onnx) =>
        OnnxMetadata.Find(onnx, ModelPreprocessing.MetadataKey) is { } json
            ? new(ModelPreprocessing.Parse(json).Inputs)
            : None;

    /// <summary>Divides one row of an input; null if the input is not preprocessed.</summary>
    internal IInputParts? Split(InferenceTensor row, ExplanationRequest explain)
    {
        if (
            inputs.FirstOrDefault(each =>
                each.Name == row.Name || (each as TextInput)?.Pair == row.Name
            )
            is not { } input
        )
            return null;

        var value = row.Data[sizeof(uint)..];
        if (input is ImageInput image)
            return new ImageRegions(value, image, explain.Patch, explain.Baseline);

        var text = Encoding.UTF8.GetString(value.Span);
        var visible = _tokenizers[input.Name]
            .Tokenize(text, ((TextInput)input).MaxTokens)
            .Select(token => token.End)
            .DefaultIfEmpty()
            .Max();
        return new TextWords(text, visible, explain.Patch);
    }
}
