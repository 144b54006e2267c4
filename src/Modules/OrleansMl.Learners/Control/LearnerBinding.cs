using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Core.Tensors;
using OrleansMl.Learners.Detection;
using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Ranges;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Learners.Control;

/// <summary>A learner's settings, applied to one version of its shared model. Thread-safe.</summary>
internal sealed class LearnerBinding
{
    /// <summary>Binds a detector.</summary>
    public LearnerBinding(LearnerSpec spec)
    {
        Reader = new(spec, signature: null, output: null, []);
        Rules = LearnerSettings.RulesOf(spec);
    }

    /// <exception cref="InvalidInputException">The version cannot be corrected per key.</exception>
    private LearnerBinding(
        LearnerSpec spec,
        ModelVersionId version,
        ModelSignature signature,
        string[] featureTimes
    )
    {
        Model = new(
            version,
            signature,
            new SharedOutput(version, signature, spec.Target),
            new CorrectionTerms(signature, spec.Online.PerKey)
        );
        Reader = new(spec, signature, Model.Output, featureTimes);
        if (spec.Link is not null && Model.Output.IsBinary)
            throw new InvalidInputException(
                $"link: applies only to a number, but {version} predicts a class. Remove it."
            );
    }

    public KeyRowReader Reader { get; }

    /// <summary>Null for a model.</summary>
    public DetectorRules? Rules { get; }

    /// <summary>Null for a detector.</summary>
    public SharedModel? Model { get; }

    public static async ValueTask<LearnerBinding> CreateAsync(
        LearnerSpec spec,
        int? version,
        ModelSignatures signatures,
        CancellationToken cancellationToken
    )
    {
        if (spec.Model is null)
            return new(spec);

        var id = new ModelVersionId(spec.Model, version!.Value);
        var callers = await signatures.OfCallersAsync(id, cancellationToken);
        var needed = await signatures.OfCallsAsync(id, cancellationToken);
        var featureTimes = callers
            .Inputs.Where(input => input is { Kind: ColumnKind.Date, Feature: null })
            .ExceptBy(needed.Inputs.Select(input => input.Name), input => input.Name);
        return new(
            spec,
            id,
            callers,
            [.. featureTimes.Select(input => input.Column ?? input.Name)]
        );
    }

    /// <summary>Whether rows need a field for this version that they did not need for another.</summary>
    public bool AddsInputsTo(LearnerBinding other) => ListFields().Except(other.ListFields()).Any();

    /// <summary>Lists the inputs that this version has and another has not.</summary>
    public string[] ListAdded(LearnerBinding other) =>
        [
            .. ListInputs()
                .Select(input => input.Name)
                .ExceptBy(other.Model!.ListInputs().Select(EventKeys.Fold), EventKeys.Fold),
        ];

    private IEnumerable<(string Name, long Width)> ListInputs() =>
        PackedInputs
            .Expand(Model!.Signature)
            .Inputs.Where(input => !input.Optional && input.Feature is null)
            .Select(input =>
                (Name: input.Column ?? input.Name, Width: input.Shape is [_, var width] ? width : 1)
            )
            .Where(input => !KeyFields.Include(Reader.KeyField, input.Name));

    private IEnumerable<string> ListFields() =>
        ListInputs().Select(input => $"{EventKeys.Fold(input.Name)}[{input.Width}]");
}
