namespace OrleansMl.Core.Incidents.Rules;

/// <summary>The rules that check one column. Each needs cases in <c>ColumnRuleTests</c>.</summary>
/// <param name="Gaps">All of these can report an incident.</param>
/// <param name="Changes">The first incident counts, so a rule that names a cause precedes those that see only its symptom.</param>
internal sealed record ColumnRules(IReadOnlyList<IGapRule> Gaps, IReadOnlyList<IChangeRule> Changes)
{
    public static ColumnRules Default { get; } =
        new(
            [new MissingValuesRule(), new PlaceholderRule()],
            [
                new RespelledCategoriesRule(),
                new RenamedCategoriesRule(),
                new NewCategoriesRule(),
                new ConstantRule(),
                new UnitFactorRule(),
                new TemperatureScaleRule(),
                new MixedUnitsRule(),
                new OffGridRule(),
                new ZerosRule(),
                new FewValuesRule(),
                new OutOfRangeRule(),
                new JumpRule(),
                new LastingFaultRule(),
            ]
        );
}
