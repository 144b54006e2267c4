using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Explanations;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>One input column of the devices' examples.</summary>
/// <param name="Feature">The plan's input that reads it.</param>
/// <param name="Input">Its entry in the manifest, without the tokenizer's file.</param>
public sealed record ExampleColumn(InputPlan Feature, DeviceInput Input)
{
    /// <summary>For a text: its tokenizer, as a <c>tokenizer.json</c> and parsed.</summary>
    public (string Json, TextTokenizer Parsed)? Tokenizer { get; init; }

    /// <summary>The input of an imported graph that takes the values without preprocessing; otherwise null.</summary>
    public GraphInput? Fills { get; init; }
}
