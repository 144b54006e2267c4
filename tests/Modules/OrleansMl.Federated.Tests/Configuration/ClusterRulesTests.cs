using OrleansMl.Contracts;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Configuration;

namespace OrleansMl.Federated.Tests.Configuration;

public sealed class ClusterRulesTests
{
    [Theory]
    [InlineData("strategy: {type: fedadam}")]
    [InlineData("strategy: {type: fedprox}\nscreening: {max_norm: 1, outlier_factor: 5}")]
    [InlineData("secure: {enabled: true, ring_bits: 64}")]
    [InlineData("privacy: {type: central, epsilon: 8}\nupdate: {encoding: int8}")]
    public void A_job_may_have_several_models(string more)
    {
        var spec = Parse("clusters: 3", more).Resolve(null, null, "ann");

        Assert.Equal(
            ["phones-cluster-0", "phones-cluster-1", "phones-cluster-2"],
            ClusterNames.Of(spec.Model)
        );
    }

    [Theory]
    [InlineData("clusters: 17", "", "1 to 16")]
    [InlineData(
        "clusters: 2, personal: [\"heads.*\"]",
        "",
        "personal parameters cannot be combined"
    )]
    [InlineData(
        "clusters: 2",
        "strategy: {type: scaffold}",
        "scaffold combines updates differently"
    )]
    [InlineData("clusters: 2", "strategy: {type: fednova}", "fednova combines updates differently")]
    [InlineData("clusters: 2", "strategy: {type: qfedavg}", "qfedavg combines updates differently")]
    [InlineData("clusters: 2", "strategy: {type: fedbuff}", "fedbuff combines updates differently")]
    [InlineData("clusters: 2", "aggregation: {rule: median}", "would outvote")]
    [InlineData(
        "clusters: 2",
        "update: {encoding: top_k, share: 0.1}",
        "may be for a different model"
    )]
    [InlineData("clusters: 2", "screening: {min_cosine: 0}", "screening.min_cosine")]
    [InlineData(
        "clusters: 2",
        "evaluation: {dataset: fashion}\nscreening: {max_loss_ratio: 2}",
        "screening.max_loss_ratio"
    )]
    public void Settings_that_would_mix_the_clustered_models_are_rejected(
        string model,
        string more,
        string expected
    )
    {
        var error = Assert.Throws<InvalidInputException>(() => Parse(model, more));

        Assert.Contains(expected, error.Message);
    }

    [Fact]
    public void A_name_that_is_too_long_with_its_number_is_rejected()
    {
        var name = new string('a', 91);

        var error = Assert.Throws<InvalidInputException>(() =>
            Parse($"clusters: 2, register_as: {name}", "")
        );

        Assert.Contains($"'{name}-cluster-1'", error.Message);
    }

    private static FederatedDocument Parse(string model, string more) =>
        FederatedDocument.Parse(
            $"""
            name: phones
            model: {"{"}start: phones, {model}{"}"}
            stop: {"{"}rounds: 3{"}"}
            {more}
            """
        );
}
