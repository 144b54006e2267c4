using OrleansMl.Client.Typed;

namespace OrleansMl.Cases.Tests.Typed;

public sealed class TypedSplitTests(CasesSilo silo) : TypedTest(silo)
{
    private enum Platform
    {
        Pc,
        Console,
        Phone,
    }

    [Theory]
    [InlineData("split-saved", true)]
    [InlineData("split-unsaved", false)]
    public async Task Each_combination_of_a_table_with_few_of_them_gets_its_rate(
        string name,
        bool hasKeys
    )
    {
        var random = new Random(2);
        var offers = Enumerable
            .Range(0, 10_000)
            .Select(i => new Offer(
                hasKeys ? i : 0,
                (Platform)random.Next(3),
                (DayOfWeek)random.Next(7)
            ))
            .Select(offer => offer with { Bought = random.NextDouble() < RateOf(offer) })
            .ToList();

        var model = await Grains.TrainAsync(offers, offer => offer.Bought, name, null, Cancel);

        foreach (var offer in offers.DistinctBy(offer => (offer.Platform, offer.Day)))
        {
            var prediction = await model.PredictAsync(offer, Cancel);
            var bought = prediction.Value ? prediction.Probability : 1 - prediction.Probability;
            Assert.Equal(RateOf(offer), (double)bought!, 0.07);
        }
        Assert.DoesNotContain(model.Notes, note => note.Contains("__key"));
    }

    [Theory]
    [InlineData("split-members", true)]
    [InlineData("split-guests", false)]
    public async Task Retrainings_are_promoted_when_a_property_ages(string name, bool hasKeys)
    {
        for (var day = 0; day < 3; day++)
        {
            var members = DrawMembers(3_000 + (500 * day), day, hasKeys);

            var model = await Http.TrainAsync(members, member => member.Spend, name, null, Cancel);

            Assert.Equal(TrainingOutcome.Promoted, model.Outcome);
            Assert.Equal(
                day > 0 && !hasKeys,
                model.Reason.Contains("may have been trained on these rows")
            );
        }
    }

    private static double RateOf(Offer offer) =>
        0.1 + ((int)offer.Platform * 0.15) + ((int)offer.Day * 0.02);

    private static IEnumerable<Member> DrawMembers(int count, int day, bool hasKeys)
    {
        var random = new Random(5);
        for (var i = 0; i < count; i++)
        {
            var a = random.NextDouble();
            var b = random.NextDouble();
            var c = random.NextDouble();
            var d = random.NextDouble();
            var days = random.Next(900) + day;
            var spend = (100 * a * b) + (40 * c) + (20 * d * d) + (20 * random.NextDouble());
            yield return new Member(hasKeys ? i : 0, a, b, c, d, days, spend);
        }
    }

    private sealed record Offer(int Id, Platform Platform, DayOfWeek Day, bool Bought = false);

    private sealed record Member(
        int Id,
        double A,
        double B,
        double C,
        double D,
        int DaysSinceSignup,
        double Spend
    );
}
