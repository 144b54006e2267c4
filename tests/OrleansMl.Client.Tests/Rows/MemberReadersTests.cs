using System.Linq.Expressions;
using OrleansMl.Client.Rows;

namespace OrleansMl.Client.Tests.Rows;

public sealed class MemberReadersTests
{
    [Fact]
    public void Getters_are_followed_through_methods_lambdas_overrides_and_owned_types() =>
        Assert.Equal(
            [
                "Direct",
                "InLambda",
                "Indirect",
                "Iterated",
                "Overridden",
                "Quote.Amount",
                "Quote.Currency",
                "Quote.Gross",
                "Rare",
                "To.Fee",
            ],
            ReadersOf(new Trip(), trip => trip.Price)
        );

    [Fact]
    public void Another_object_of_the_labels_owned_type_is_no_reader() =>
        Assert.Equal(
            ["Net", "Price.Gross"],
            ReadersOf(new Invoice(new(1, ""), new(1, "")), invoice => invoice.Price.Amount)
        );

    [Fact]
    public void Values_that_a_constructor_or_a_setter_derives_are_found()
    {
        Assert.Equal(
            ["Cached", "FromField", "IsHigh", "PerKm"],
            ReadersOf(new Fare(1, 2, 3), fare => fare.Price)
        );
        Assert.Equal(["Twice"], ReadersOf(new Money(1, "").ToTotal(), total => total.Sum));
    }

    [Fact]
    public void Shared_storage_and_the_sources_of_a_computed_label_are_no_readers()
    {
        Assert.Equal(["PerKm"], ReadersOf(new Bag(), bag => bag.Price));
        Assert.Empty(
            ReadersOf(new Fare(1, 2, 3), fare => fare.FromField).Intersect(["Km", "Price"])
        );
        Assert.Empty(ReadersOf(new Pair(1, 2), pair => pair.Price));
    }

    private static string[] ReadersOf<T>(T example, Expression<Func<T, object>> label) =>
        [
            .. RowType
                .FlatMembersOf(example!.GetType())
                .Where(new MemberReaders(RowType.Select(label)).Contains)
                .Select(member => member.Name)
                .Order(StringComparer.Ordinal),
        ];

    private abstract class Journey
    {
        public double Overridden => Compute();

        protected abstract double Compute();
    }

    private sealed class Trip : Journey
    {
        public int Km { get; set; }
        public double Price { get; set; }
        public DayOfWeek Day { get; set; }
        public Stop To { get; set; } = new();
        public string DayName => Day.ToString();
        public double Miles => Km / 1.6;
        public double Direct => Price / Km;
        public bool Indirect => Direct > 2;
        public double Rare => Km == 12_345 ? Price : 0;
        public int InLambda => Enumerable.Range(0, 9).Count(limit => limit < Price);
        public double Iterated => Parts().Sum();
        public Money Quote => new(Price, "EUR");

        public override string ToString() => $"{Price}";

        protected override double Compute() => Price;

        private IEnumerable<double> Parts()
        {
            yield return Price;
        }
    }

    private sealed class Stop
    {
        public Trip? Trip { get; set; }
        public string? City { get; set; }
        public double? Fee => Trip?.Price / 10;
    }

    private sealed record Money(double Amount, string Currency)
    {
        public double Gross => Amount * 1.25;

        public Total ToTotal() => new(Amount, 1);
    }

    private sealed record Total(double Sum, int Count)
    {
        public double Twice { get; } = 2 * Sum;
    }

    private sealed record Invoice(Money Price, Money Discount)
    {
        public double Net => Price.Amount - Discount.Amount;
    }

    private sealed class Fare
    {
        private readonly Lazy<double> _cached;
        private double _price;

        public Fare(double price, int km, int stops)
        {
            ArgumentOutOfRangeException.ThrowIfNegative(price);
            Km = Math.Abs(km);
            Price = price;
            PerKm = price / km;
            Stops = stops + 1;
            _cached = new(() => Price + 1);
        }

        public int Km { get; }
        public int Stops { get; }
        public double PerKm { get; }
        public bool IsHigh { get; private set; }
        public double Cached => _cached.Value;
        public double FromField => _price / Km;

        public double Price
        {
            get => _price;
            set
            {
                _price = value;
                IsHigh = value > 50;
            }
        }
    }

    private sealed class Pair
    {
        public Pair(int km, double price) => (Km, Price) = (km + 1, price);

        public int Km { get; set; }
        public double Price { get; set; }
    }

    private sealed class Bag
    {
        private readonly Dictionary<string, double> _values = [];

        public double Km => _values["km"];
        public double Price => _values["price"];
        public double PerKm => Price / Km;
    }
}
