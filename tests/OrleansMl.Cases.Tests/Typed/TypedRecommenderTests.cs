using OrleansMl.Client.Typed;
using OrleansMl.Client.Typed.Recommendations;
using OrleansMl.Contracts;

namespace OrleansMl.Cases.Tests.Typed;

public sealed class TypedRecommenderTests(CasesSilo silo) : TypedTest(silo)
{
    private const string Model = "typed-shop";

    // Above 2^53, where doubles would merge neighboring IDs.
    private const long FirstSku = 1L << 53;
    private const int GroupSize = 30;

    private static readonly DateTime Start = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    [Fact]
    public async Task A_recommender_is_trained_once_and_uses_each_new_event_over_both_transports()
    {
        var purchases = Draw(2_400, (i, random) =>
            new Purchase(
                UserOf(i % 300),
                FirstSku + (i % 3 * GroupSize) + random.Next(GroupSize),
                Start.AddHours(random.Next(2_000)),
                Kept: true
            )
        );
        var options = new RecommenderOptions<Purchase>
        {
            Time = each => each.Bought,
            Interest = each => each.Kept,
            Topic = "typed-purchases",
            Repeats = false,
        };

        var trained = await Grains.TrainRecommenderAsync(
            purchases,
            each => each.Customer,
            each => each.Sku,
            Model,
            options,
            Cancel
        );

        foreach (var (i, context) in new[] { Http, Grains }.Index())
        {
            var shop = context.Recommender<Guid, long>(Model);
            var topic = context.Topic<Purchase>("typed-purchases");
            var customer = UserOf(1_000 + i);
            Assert.False((await shop.RecommendAsync(customer, null, Cancel)).Personalized);

            await topic.PublishAsync(
                new(customer, FirstSku + 1, Start, Kept: true),
                null,
                null,
                Cancel
            );
            var list = await shop.RecommendAsync(customer, null, Cancel);

            Assert.Equal(
                10,
                list.Items.Count(sku =>
                    sku is >= FirstSku and < FirstSku + GroupSize and not FirstSku + 1
                )
            );
            Assert.Equal(
                list.Items,
                (await shop.FindSimilarAsync(FirstSku + 1, null, Cancel)).Items
            );
            Assert.Equal(
                list.Scores,
                (await shop.RecommendForSessionAsync([FirstSku + 1], null, Cancel)).Scores
            );
            Assert.True(await shop.ReportOutcomeAsync(list.Id, list.Items[0], Cancel));

            await topic.PublishAsync(
                new(customer, list.Items[0], Start, Kept: false),
                null,
                null,
                Cancel
            );
            await shop.WithdrawAsync([list.Items[1]], Cancel);
            var filtered = await shop.RecommendAsync(
                customer,
                new() { Top = 7, Exclude = [list.Items[2]] },
                Cancel
            );
            await shop.RestoreAsync([list.Items[1]], Cancel);

            Assert.Equal(list.Items.Skip(3), filtered.Items);
            Assert.Equal(
                list.Items[1],
                (await shop.RecommendAsync(customer, null, Cancel)).Items[0]
            );
        }

        var again = await Http.TrainRecommenderAsync(
            purchases,
            each => each.Customer,
            each => each.Sku,
            Model,
            options,
            Cancel
        );
        var more = await Http.TrainRecommenderAsync(
            purchases.Append(purchases[0] with { Sku = 5 }),
            each => each.Customer,
            each => each.Sku,
            Model,
            options,
            Cancel
        );

        Assert.Equal(TrainingOutcome.Promoted, trained.Result.Outcome);
        Assert.Equal(TrainingOutcome.Unchanged, again.Result.Outcome);
        Assert.True(more.Result.Outcome is TrainingOutcome.Promoted, more.Result.Reason);
        var kept = await more.Model.RecommendAsync(UserOf(1_000), null, Cancel);
        Assert.Equal((2, 1), (kept.Version, kept.Events));
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            Http.Recommender<Guid, int>(Model).RecommendAsync(UserOf(1), null, Cancel)
        );
    }

    private static Guid UserOf(int number) => new(number, 0, 0, new byte[8]);

    private sealed record Purchase(Guid Customer, long Sku, DateTime Bought, bool Kept);
}
