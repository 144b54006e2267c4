using System.ComponentModel.DataAnnotations;
using System.ComponentModel.DataAnnotations.Schema;
using System.Text;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Serving.Typed;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Tests.Rows;

public sealed class ClassMappingTests
{
    private static readonly RowMember Label = RowType.Select(
        (System.Linq.Expressions.Expression<Func<Order, float>>)(order => order.Price)
    );

    [Fact]
    public void An_entity_becomes_its_own_values_and_those_of_its_owned_types()
    {
        var columns = new TrainingColumns<Order>(Label, new() { Ignore = [order => order.From] });

        Assert.Equal(
            """{"__key":"tdjcnhfmnhbbbmps","Price":8,"CustomerId":"7","Seller":"3","Product":"5","Paid":1,"To_Country":"NO","To_Box_Id":"2","Window":5400,"Took":null,"Flags":[1,0],"Seconds":60}""",
            Encoding.UTF8.GetString(columns.Write(new Order()).Span)
        );
        Assert.All(["Number", "Customer", "SoldBy", "Lines", "Draft", "Scratch", "Half"], name =>
            Assert.Contains(columns.Notes, note =>
                note.StartsWith($"Order.{name} is left out", StringComparison.Ordinal)
            )
        );
    }

    [Fact]
    public void Events_keep_the_fields_of_earlier_releases()
    {
        var json = Encoding.UTF8.GetString(
            RowType.Write(new Order(), RowType.ColumnsOf(typeof(Order))).Span
        );

        Assert.All(
            [
                "\"Number\":1",
                "\"CustomerId\":7",
                "\"Draft\":0",
                "\"Half\":4",
                "\"Seconds\":60",
                "\"From_Country\":null",
            ],
            field => Assert.Contains(field, json, StringComparison.Ordinal)
        );
    }

    [Fact]
    public void A_model_of_an_earlier_release_gets_its_inputs_and_a_note_about_its_leak()
    {
        var notes = new RowNotes();

        var tensors = new InputMapping<Order>(
            Model(ColumnKind.Number, "CustomerId", "Seconds", "Draft", "Half"),
            Label
        ).Make([new Order()], notes);

        Assert.Equal([7f, 60, 0, 4], tensors.Select(tensor => tensor.AsFloat32()[0]));
        Assert.StartsWith(
            "Order.Half is computed from the label",
            Assert.Single(notes.Of(0)),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void ColumnName_matches_the_inputs_and_outputs_of_an_imported_model()
    {
        var model = Model(kind: null, "trip_time");
        var response = new InferenceResponse
        {
            Model = "fare",
            Version = 1,
            Outputs = new InputMapping<Order>(model).Make([new Order()]),
        };

        Assert.Equal(60, new OutputMapping<Estimate>(model).Make(response, 1)[0].Duration);
        Assert.Equal(-1, new Estimate().Duration);
    }

    private static ModelDescription Model(ColumnKind? kind, params string[] names)
    {
        var tensors = Array.ConvertAll(names, name => new TensorSignature
        {
            Name = name,
            Datatype = "FP32",
            Shape = [-1, 1],
            Kind = kind,
        });
        return new()
        {
            Model = "fare",
            Version = 1,
            Inputs = tensors,
            Outputs = tensors,
        };
    }

    private sealed class Order
    {
        [ColumnName("trip_time")]
        public float Seconds = 60;

        [Key]
        public int Number { get; set; } = 1;
        public float Price { get; set; } = 8;
        public int CustomerId { get; set; } = 7;
        public Person Customer { get; set; } = new(7, []);
        public int Seller { get; set; } = 3;

        [ForeignKey(nameof(Seller))]
        public Person? SoldBy { get; set; }

        [KeyType]
        public uint Product { get; set; } = 5;
        public int Paid { get; set; } = 1;
        public Address To { get; set; } = new("NO", new(2));
        public Address? From { get; set; }
        public TimeSpan Window { get; set; } = TimeSpan.FromHours(1.5);
        public TimeSpan Took => Lines.Max(line => line.Window);
        public ICollection<Order> Lines { get; } = [];

        [VectorType]
        public bool[] Flags { get; set; } = [true, false];

        [NotMapped]
        public int Draft { get; set; }

        [NoColumn]
        public int Scratch { get; set; }
        public float Half => Price / 2;
    }

    private sealed class Estimate
    {
        [ColumnName("trip_time")]
        public float Duration = -1;
    }

    private sealed record Person(int Id, Order[] Orders);

    private sealed record Address(string Country, Box Box);

    [ComplexType]
    private sealed record Box(int Id);

    [AttributeUsage(AttributeTargets.Field)]
    private sealed class ColumnNameAttribute(string name) : Attribute
    {
        public string Name => name;
    }

    [AttributeUsage(AttributeTargets.Property)]
    private sealed class NoColumnAttribute : Attribute;

    [AttributeUsage(AttributeTargets.Property)]
    private sealed class KeyTypeAttribute : Attribute;

    [AttributeUsage(AttributeTargets.Property)]
    private sealed class VectorTypeAttribute : Attribute;
}
