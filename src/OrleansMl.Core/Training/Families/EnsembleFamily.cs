using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Families;

/// <inheritdoc cref="ModelFamily.Ensemble"/>
/// <remarks>Each member is planned and checked like a run of its own, so the ensemble itself decides and forbids nothing.</remarks>
internal sealed class EnsembleFamily : ModelFamily
{
    public override FamilyTraits Traits { get; } =
        new()
        {
            Description = "an ensemble",
            HasGradients = true,
            SupportsRowWeights = true,
        };

    internal override string SelectingKey => "model_type";

    internal override bool HasNetwork(TrainingConfig config) =>
        config.Members.Any(member => member.ModelType is ModelType.Network);

    internal override bool MayLearnOpenRows(TrainingConfig config) =>
        config.Members.Any(member => member.ModelType is ModelType.Trees);

    internal override (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) ApplyDefaults(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start
    ) => (config, []);

    internal override IReadOnlyList<(string Key, object Value)> ListSettings(
        TrainingConfig config
    ) => [];
}
