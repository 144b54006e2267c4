using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>A place in a pipeline that may run a model.</summary>
internal abstract record ModelCall : IHasDocumentPath
{
    /// <summary>Of the model.</summary>
    protected const string ModelText = "The model.";

    /// <summary>Of its inputs.</summary>
    protected const string InputsText =
        "Maps each input of the model to a pipeline input or to another step's output.";

    /// <summary>What stands for inputs that aren't bound.</summary>
    protected const string Unbound = "the request input of the same name";

    /// <summary>What a value is called.</summary>
    protected const string Value = "a value reference (step.output or inputs.name)";

    /// <summary>The most characters of it.</summary>
    protected const int ValueLength = 500;

    /// <summary>The most characters of a condition.</summary>
    protected const int ConditionLength = 2_000;

    public string Path { get; set; } = "";

    /// <summary>The model.</summary>
    public abstract ModelStepReference Model { get; init; }

    /// <summary>Its inputs' values by name; null: the caller's of the same names.</summary>
    public abstract IReadOnlyDictionary<string, string>? Inputs { get; init; }

    /// <summary>The value of one of its inputs; null: it has none.</summary>
    public string? Find(string input) =>
        Inputs is null ? $"{ValueReference.Caller}.{input}" : Inputs.GetValueOrDefault(input);
}
