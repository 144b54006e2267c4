using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Documents;
using OrleansMl.Grains.Scoring;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Grains.Tests.Serving;

public sealed class ScoringLimitsTests
{
    [Fact]
    public void A_job_may_fill_exactly_the_maximum_number_of_chunks()
    {
        var spec = new InferenceJobSpec
        {
            Model = new ModelVersionId("churn", 1),
            Dataset = new DatasetVersionId("people", 1),
            ChunkRows = 10,
            Rows = 30,
        };

        ScoringSpecs.Check("nightly", spec, maxChunks: 3);

        var error = Assert.Throws<InvalidInputException>(() =>
            ScoringSpecs.Check("nightly", spec with { Rows = 31 }, maxChunks: 3)
        );
        Assert.Contains("at most 3 chunks", error.Message, StringComparison.Ordinal);
    }
}
