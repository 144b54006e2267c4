using OrleansMl.Core.Incidents;
using OrleansMl.Core.Incidents.Rules;
using static OrleansMl.Core.Tests.Incidents.ColumnRuleCases;

namespace OrleansMl.Core.Tests.Incidents;

public sealed class ColumnRuleTests
{
    public static TheoryData<string> Faults =>
        [.. All.Where(each => each.Cause is not null).Select(each => each.Name)];

    public static TheoryData<string> SoundBlocks =>
        [.. All.Where(each => each.Cause is null).Select(each => each.Name)];

    [Theory]
    [MemberData(nameof(Faults))]
    public void A_rule_finds_its_fault(string name)
    {
        var example = Named(name);

        var incident = Assert.Single(example.Check(ColumnRules.Default));

        Assert.Equal(example.Cause, incident.Cause);
        Assert.Contains(example.Phrase, incident.Description, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Faults))]
    public void No_other_rule_gives_the_same_finding(string name)
    {
        var example = Named(name);
        var others = new ColumnRules(
            [.. ColumnRules.Default.Gaps.Where(rule => rule.GetType() != example.Rule)],
            [.. ColumnRules.Default.Changes.Where(rule => rule.GetType() != example.Rule)]
        );

        Assert.DoesNotContain(example.Check(others), incident =>
            incident.Cause == example.Cause
            && incident.Description.Contains(example.Phrase, StringComparison.Ordinal)
        );
    }

    [Theory]
    [MemberData(nameof(SoundBlocks))]
    public void A_rule_spares_sound_data_that_resembles_its_fault(string name) =>
        Assert.Empty(
            Named(name).Check(ColumnRules.Default).Select(incident => incident.Description)
        );

    [Fact]
    public void Every_rule_is_listed_and_has_a_fault_and_a_sound_case()
    {
        var declared = typeof(IncidentDetector)
            .Assembly.GetTypes()
            .Where(type =>
                type.IsClass
                && (
                    type.IsAssignableTo(typeof(IGapRule))
                    || type.IsAssignableTo(typeof(IChangeRule))
                )
            )
            .ToHashSet();
        object[] listed = [.. ColumnRules.Default.Gaps, .. ColumnRules.Default.Changes];

        Assert.Equal(declared, listed.Select(rule => rule.GetType()).ToHashSet());
        Assert.All(All.GroupBy(each => each.Cause is null), cases =>
            Assert.Equal(declared, cases.Select(each => each.Rule).ToHashSet())
        );
    }

    private static ColumnRuleCase Named(string name) => All.Single(each => each.Name == name);
}
