using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Trust;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Configuration;

public sealed class SecureDefaultsTests
{
    private const string Off = "secure: { enabled: false }";

    [Theory]
    [InlineData("")]
    [InlineData("strategy: { type: fedadam }")]
    [InlineData("update: { encoding: random_mask, share: 0.1 }")]
    [InlineData("privacy: { type: central, epsilon: 8 }")]
    [InlineData("evaluation: { devices_every: 1 }")]
    [InlineData("cohort: { size: 3, deadline_seconds: 5 }")]
    [InlineData("cohort: { size: 1000 }\nwork: { max_examples: 500000 }")]
    [InlineData(
        "secure: { enabled: true }\ncohort: { size: 100 }\nwork: { max_examples: 1000000000 }"
    )]
    public void A_new_job_is_masked(string keys)
    {
        var spec = Submit(keys);

        Assert.NotNull(spec.Secure);
        Assert.Null(SecureDefaults.DescribeExposure(spec));
        SharedNoise.CheckRing(FederatedPlanner.FindNoise(spec), elements: 1_000_000);
    }

    [Theory]
    [InlineData(Off, "is off.")]
    [InlineData("strategy: { type: scaffold }", "strategy.type")]
    [InlineData("strategy: { type: fedbuff }", "strategy.type")]
    [InlineData("update: { encoding: int8 }\ncohort: { size: 2 }", "update.encoding")]
    [InlineData("aggregation: { rule: median }", "aggregation.rule")]
    [InlineData("screening: { max_norm: 1 }", "screening.max_norm")]
    public void A_job_that_names_a_reason_is_unmasked_and_says_what_its_uploads_reveal(
        string keys,
        string reason
    )
    {
        var spec = Submit(keys);

        Assert.Null(spec.Secure);
        Assert.Contains(reason, SecureDefaults.DescribeExposure(spec));
        Assert.Contains("the row itself", SecureDefaults.DescribeExposure(spec));
    }

    [Theory]
    [InlineData("cohort: { size: 2 }")]
    [InlineData("cohort: { quorum: 2 }")]
    [InlineData("cohort: { size: 60000 }")]
    [InlineData("cohort: { deadline_seconds: 2 }")]
    public void A_cohort_that_cannot_be_masked_is_rejected_with_the_key(string keys)
    {
        var error = Assert.Throws<InvalidInputException>(() => Submit(keys));

        Assert.Contains(Off, Assert.Single(error.Details!).Message);
        Assert.Null(Submit($"{keys}\n{Off}").Secure);
    }

    [Fact]
    public void A_changed_job_keeps_its_setting()
    {
        const string Change = "cohort: { size: 4, deadline_seconds: 60 }";

        Assert.Null(Submit("cohort: { size: 2 }", Submit(Off)).Secure);
        Assert.Equal(TimeSpan.FromSeconds(6), Submit(Change, Submit("")).Secure!.StepTime);
        Assert.Equal(
            SecureMode.Active,
            Submit(Change, Submit("secure: { enabled: true, mode: active }")).Secure!.Mode
        );
        Assert.Throws<InvalidInputException>(() =>
            Submit("update: { encoding: int8 }", Submit(""))
        );
    }

    [Fact]
    public void A_simulated_job_is_unmasked_and_admits_only_simulated_devices()
    {
        var simulated = Submit("cohort: { size: 2 }", isSimulated: true);
        var phone = new Dictionary<string, string> { ["platform"] = "ios" };

        foreach (var spec in (FederatedSpec[])[simulated, Submit("", simulated)])
        {
            Assert.Null(spec.Secure);
            Assert.False(IsEligible(phone));
            Assert.True(IsEligible(SimulatedDevices.LabelsFor(spec.Cohort, phone)));

            bool IsEligible(IReadOnlyDictionary<string, string> labels) =>
                DeviceProjects.IsEligible(labels, ProjectSnapshot.DefaultName, spec.Cohort);
        }

        Assert.NotNull(Submit("secure: { enabled: true }", isSimulated: true).Secure);
    }

    [Theory]
    [InlineData("work: { learning_rate: 0.00001 }", 2e-7f)]
    [InlineData("", 5e-5f)]
    [InlineData("", 150f)]
    [InlineData("privacy: { type: central, epsilon: 8, clip: 20 }", 19f)]
    [InlineData("privacy: { type: central, epsilon: 8, clip: 0.001 }", 1e-5f)]
    public void Small_and_large_weight_changes_survive_the_ring(string keys, float change)
    {
        var quantizer = RingQuantizer.Of(Submit(keys).Secure!);
        var ring = new ulong[1];

        quantizer.Quantize<ulong>([change], weight: 1, ring);

        Assert.InRange(Math.ScaleB(ring[0], -quantizer.ScaleBits) / change, 0.99, 1.01);
    }

    [Theory]
    [InlineData(100, 32)]
    [InlineData(10_000, 64)]
    public void With_named_levels_the_ring_is_as_wide_as_the_sum_needs(int examples, int bits)
    {
        var spec = Submit(
            $"secure: {{ enabled: true, levels: 65536 }}\nwork: {{ max_examples: {examples} }}"
        );

        Assert.Equal((bits, 1), (spec.Secure!.RingBits, spec.Secure.ValueRange));
    }

    private static FederatedSpec Submit(
        string keys,
        FederatedSpec? known = null,
        bool isSimulated = false
    )
    {
        var document = FederatedDocument.Parse(
            $"name: phones\nmodel: {{ start: m }}\nstop: {{ rounds: 5 }}\n{keys}"
        );
        var spec = document.Resolve(new("m", 1), dataset: null, submittedBy: "");
        spec = SecureDefaults.Apply(document, spec, known, isSimulated);
        FederatedRules.Check(spec);
        return spec;
    }
}
