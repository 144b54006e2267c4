using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tests.Training.Configuration;

namespace OrleansMl.Core.Tests.Events;

public sealed class EventJsonTests
{
    private static LoggedEvent Event(string id, string data, bool json = true) =>
        new(
            0,
            0,
            default,
            new EventMessage
            {
                Id = id,
                Data = Encoding.UTF8.GetBytes(data),
                IsJson = json,
            }
        );

    [Fact]
    public void Fields_are_read_from_their_mapped_paths()
    {
        var mapping = new EventMapping
        {
            Path = "customer",
            Fields = new Dictionary<string, string> { ["age"] = "age", ["city"] = "address.city" },
        };

        var body = EventJson.Instances(
            [
                Event("a", """{"customer":{"age":41,"address":{"city":"Oslo"},"rest":1}}"""),
                Event("b", """{"customer":{"age":null,"address":{"city":"Rom"}}}"""),
            ],
            mapping
        );

        Assert.Equal(
            """{"instances":[{"age":41,"city":"Oslo"},{"age":null,"city":"Rom"}]}""",
            Encoding.UTF8.GetString(body)
        );
    }

    [Theory]
    [InlineData("""{"customer":{}}""", true, "'age'")]
    [InlineData("""{"customer":5}""", true, "'age'")]
    [InlineData("""[]""", true, "'customer'")]
    [InlineData("bytes", false, "JSON payload")]
    public void An_event_that_does_not_fit_is_named(string data, bool json, string named)
    {
        var mapping = new EventMapping
        {
            Path = "customer",
            Fields = new Dictionary<string, string> { ["age"] = "age" },
        };

        var error = Assert.Throws<InvalidInputException>(() =>
            EventJson.Instances([Event("e-7", data, json)], mapping)
        );

        Assert.Contains("e-7", error.Message, StringComparison.Ordinal);
        Assert.Contains(named, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_prediction_id_is_the_same_for_the_same_event_and_never_too_long()
    {
        var group = Group(epoch: 5);

        Assert.Equal("s.5:e-1", EventJson.GetPredictionId(group, "e-1"));
        Assert.NotEqual("s.5:e-1", EventJson.GetPredictionId(Group(epoch: 6), "e-1"));
        var longId = new string('x', EventMessage.MaxTextLength);
        Assert.Equal(
            EventJson.GetPredictionId(group, longId),
            EventJson.GetPredictionId(group, longId)
        );
        Assert.InRange(
            EventJson.GetPredictionId(group, longId).Length,
            1,
            EventMessage.MaxTextLength
        );
    }

    [Fact]
    public void The_example_subscription_parses_as_documented()
    {
        var json = YamlJson.Convert(RepositoryFiles.Example("events-subscription.yaml"));
        var spec = JsonSerializer.Deserialize<SubscriptionSpec>(json, ContractsJson.Options)!;

        EventChecks.Subscription("purchases", "churn-scores", spec);
        Assert.Equal(
            ("churn", "champion", "churn-scores"),
            (spec.Model, spec.Version, spec.Output)
        );
        Assert.Equal("address.city", spec.Input.Fields["city"]);
        Assert.Equal(ExhaustedPolicy.DeadLetter, spec.OnExhausted);
    }

    [Theory]
    [InlineData("version:", "version: expected a string, got null")]
    [InlineData("input:", "input: expected an object, got null")]
    [InlineData("input: {path: }", "input.path: expected a string, got null")]
    [InlineData("input: {fields: }", "input.fields: expected an object, got null")]
    [InlineData("input: {fields: {age: }}", "input.fields.age: expected a string, got null")]
    public void A_key_without_a_value_is_rejected_by_its_name(string yaml, string named)
    {
        var json = YamlJson.Convert($"model: churn\noutput: scores\n{yaml}\n");
        var spec = JsonSerializer.Deserialize<SubscriptionSpec>(json, ContractsJson.Options)!;

        var error = Assert.Throws<InvalidInputException>(() =>
            EventChecks.Subscription("purchases", "s", spec)
        );

        Assert.StartsWith(named, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a: 1\nb: [true, 'true', 1.5, ~]", """{"a":1,"b":[true,"true",1.5,null]}""")]
    [InlineData("{\"a\": {\"b\": \"x\"}}", """{"a":{"b":"x"}}""")]
    [InlineData("a: nan", """{"a":"nan"}""")]
    public void YAML_is_converted_to_JSON_by_the_core_schema(string yaml, string json) =>
        Assert.Equal(json, YamlJson.Convert(yaml));

    [Theory]
    [InlineData("a: [", "line")]
    [InlineData("a: 1\n---\nb: 2", "one YAML document")]
    [InlineData("", "one YAML document")]
    public void An_invalid_document_is_rejected(string yaml, string named) =>
        Assert.Contains(
            named,
            Assert.Throws<InvalidInputException>(() => YamlJson.Convert(yaml)).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void YAML_aliases_that_expand_to_billions_of_nodes_are_rejected()
    {
        var bomb = new StringBuilder("a0: &a0 [1,1,1,1,1,1,1,1,1,1]\n");
        for (var i = 1; i < 10; i++)
            bomb.Append($"a{i}: &a{i} [{string.Join(',', Enumerable.Repeat($"*a{i - 1}", 10))}]\n");

        Assert.Contains(
            "10000 values",
            Assert.Throws<InvalidInputException>(() => YamlJson.Convert(bomb.ToString())).Message,
            StringComparison.Ordinal
        );
    }

    private static ConsumerGroupSnapshot Group(long epoch) =>
        new()
        {
            Topic = "t",
            Group = "s",
            Kind = GroupKind.Subscription,
            Spec = new ConsumerGroupSpec(),
            Revision = 1,
            Epoch = epoch,
            CreatedAt = default,
            Lag = 0,
            Dead = 0,
            Position = "0",
            Partitions = [],
        };
}
