using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>A pipeline step or cascade stage that may run a model.</summary>
internal abstract record ModelCall : IHasDocumentPath
{
    protected const string ModelText = "The model.";

    protected const string InputsText =
        "Maps each input of the model to a pipeline input or to another step's output.";

    /// <summary>Describes the default for unbound inputs.</summary>
    protected const string Unbound = "the request input of the same name";

    /// <summary>Describes the syntax of a value reference.</summary>
    protected const string Value = "a value reference (step.output or inputs.name)";

    protected const int ValueLength = 500;

    protected const int ConditionLength = 2_000;

    public string Path { get; set; } = "";

    public abstract ModelStepReference Model { get; init; }

    /// <summary>Value references by model input name; null to use the request inputs of the same names.</summary>
    public abstract IReadOnlyDictionary<string, string>? Inputs { get; init; }

    /// <summary>Returns the value reference bound to an input, or null if it is unbound.</summary>
    public string? Find(string input) =>
        Inputs is null ? $"{ValueReference.Caller}.{input}" : Inputs.GetValueOrDefault(input);
}
