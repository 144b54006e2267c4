namespace OrleansMl.Core.Training.Families;

/// <inheritdoc cref="ModelFamily.Linear"/>
internal sealed class LinearFamily : SolvedFamily
{
    public override FamilyTraits Traits { get; } =
        new()
        {
            Description = "a linear model",
            StepName = "solver iteration",
            IsSolved = true,
            HasGradients = true,
            ReadsSparseRows = true,
            AddsMissingIndicators = true,
            SupportsRowWeights = true,
            SupportsLogLinks = true,
            HasCorrection = true,
            FitsValidationRows = true,
        };

    internal override string SelectingKey => "trainer.optimizer";
}
