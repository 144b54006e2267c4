using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Traffic;

namespace OrleansMl.Core.Tests.Serving.Traffic;

public sealed class PredictionIdSignerTests
{
    private static readonly PredictionId Template = new(
        7,
        3,
        1_800_000_000_000,
        CanarySteps.Mark(2)
    );

    private readonly PredictionIdSigner _signer = Create(secret: 1);

    [Fact]
    public void An_id_is_valid_only_for_its_model_on_silos_with_the_same_secret()
    {
        var id = PredictionId.Parse(_signer.Issue("churn", Template).ToString());

        Assert.True(Create(secret: 1).IsGenuine("churn", id));
        Assert.False(Create(secret: 2).IsGenuine("churn", id));
        Assert.False(_signer.IsGenuine("churn2", id));
    }

    [Fact]
    public void No_part_of_an_id_can_be_changed()
    {
        var id = _signer.Issue("churn", Template);
        PredictionId[] changed =
        [
            new(8, 3, id.Milliseconds, id.Number),
            new(7, 4, id.Milliseconds, id.Number),
            new(7, 3, id.Milliseconds + 1, id.Number),
            .. Enumerable
                .Range(0, 64)
                .Select(bit => new PredictionId(7, 3, id.Milliseconds, id.Number ^ (1UL << bit))),
        ];

        Assert.DoesNotContain(changed, each => _signer.IsGenuine("churn", each));
    }

    [Fact]
    public void The_ids_of_one_millisecond_differ_and_do_not_count_upwards()
    {
        var numbers = Enumerable
            .Range(0, 20_000)
            .Select(_ => _signer.Issue("churn", Template).Number)
            .ToList();

        Assert.Equal(numbers.Count, numbers.Distinct().Count());
        var steps = numbers.Zip(numbers.Skip(1), (one, next) => (next >> 40) - (one >> 40));
        Assert.True(steps.Distinct().Count() > 19_000);
    }

    [Fact]
    public void An_id_keeps_its_canary_step_also_in_a_table()
    {
        var single = _signer.Issue("churn", Template);
        var batch = _signer.IssueForBatch("churn", single, 0);

        Assert.Equal((2, false), (CanarySteps.Find(single), CanarySteps.IsOfTable(single)));
        Assert.Equal((2, true), (CanarySteps.Find(batch), CanarySteps.IsOfTable(batch)));
        Assert.True(_signer.IsGenuine("churn", batch));
    }

    [Fact]
    public void The_ids_of_a_tables_batches_sort_in_their_order()
    {
        var request = _signer.Issue("churn", Template);
        var ids = Enumerable
            .Range(0, 1_000)
            .Select(batch => $"{_signer.IssueForBatch("churn", request, batch)}")
            .ToList();

        Assert.Equal(ids, ids.Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Only_a_signed_id_can_carry_the_flag_of_a_table()
    {
        var flagged = CanarySteps.MarkAsTable(Template);

        Assert.Null(CheckGrade(flagged));
        Assert.NotNull(CheckGrade(_signer.IssueForBatch("churn", Template, 0)));

        string? CheckGrade(PredictionId id) =>
            TableQueries.Check(new($"{id}", 0, id.Version, default, null, 1), each =>
                _signer.IsGenuine("churn", each)
            );
    }

    private static PredictionIdSigner Create(byte secret) =>
        new(
            new(TimeProvider.System, Options.Create(new ClusterTokenOptions()))
            {
                PredictionSecret = Enumerable.Repeat(secret, 32).ToArray(),
            }
        );
}
