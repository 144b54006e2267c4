using OrleansMl.Contracts;
using OrleansMl.Federated.Core.Simulation;

namespace OrleansMl.Federated.Tests.Simulation;

public sealed class PartitionsTests
{
    private static readonly int[] Classes = [.. Enumerable.Range(0, 6_000).Select(i => i * 7 % 10)];

    [Fact]
    public void An_even_partition_gives_every_device_the_same_class_distribution()
    {
        var devices = Partitions.Even(6_000, 10, seed: 1);

        AssertDealtOnce(devices, 6_000);
        Assert.All(devices, device => Assert.Equal(600, device.Length));
        Assert.All(devices, device => Assert.InRange(Largest(device), 0.1, 0.2));
    }

    [Fact]
    public void Two_shards_of_sorted_examples_have_few_classes()
    {
        var devices = Partitions.Shards(Classes, 100, 2, seed: 1);

        AssertDealtOnce(devices, 6_000);
        Assert.All(devices, device => Assert.Equal(60, device.Length));
        Assert.All(devices, device => Assert.InRange(ClassesOf(device), 1, 2));
        Assert.Contains(devices, device => ClassesOf(device) == 2);
    }

    [Fact]
    public void The_smaller_the_concentration_the_fewer_classes_a_device_has()
    {
        var mixed = Partitions.Dirichlet(Classes, 50, 1_000, seed: 1);
        var usual = Partitions.Dirichlet(Classes, 50, 5, seed: 1);
        var single = Partitions.Dirichlet(Classes, 50, 0.01, seed: 1);

        AssertDealtOnce(mixed, 6_000);
        AssertDealtOnce(single, 6_000);
        Assert.InRange(mixed.Average(Largest), 0.1, 0.2);
        Assert.InRange(usual.Average(Largest), 0.25, 0.6);
        Assert.InRange(single.Average(Largest), 0.8, 1);
    }

    [Fact]
    public void Examples_of_one_value_stay_together()
    {
        string[] people = [.. Enumerable.Range(0, 100).Select(i => $"person {i * i % 13}")];

        var devices = Partitions.ByValue(people, 3);

        AssertDealtOnce(devices, 100);
        var homes = devices
            .SelectMany((device, i) => device.Select(example => (Person: people[example], i)))
            .Distinct()
            .ToList();
        Assert.Equal(people.Distinct().Count(), homes.Count);
    }

    [Fact]
    public void The_same_seed_gives_the_same_partition_and_another_seed_a_different_one()
    {
        Assert.Equal(
            Partitions.Dirichlet(Classes, 20, 1, seed: 4),
            Partitions.Dirichlet(Classes, 20, 1, seed: 4)
        );
        Assert.Equal(Partitions.Shards(Classes, 20, 2, 4), Partitions.Shards(Classes, 20, 2, 4));
        Assert.NotEqual(Partitions.Shards(Classes, 20, 2, 4), Partitions.Shards(Classes, 20, 2, 5));
        Assert.NotEqual(Partitions.Even(100, 5, 4), Partitions.Even(100, 5, 5));
    }

    [Fact]
    public void More_devices_than_examples_are_rejected()
    {
        var error = Assert.Throws<InvalidInputException>(() =>
            Partitions.Shards(Classes, 3_001, 2, 1)
        );

        Assert.Contains("Cannot split 6000 examples into 6002 partitions", error.Message);
    }

    private static double Largest(int[] device) =>
        device.GroupBy(example => Classes[example]).Max(group => group.Count())
        / (double)device.Length;

    private static int ClassesOf(int[] device) =>
        device.Select(example => Classes[example]).Distinct().Count();

    private static void AssertDealtOnce(int[][] devices, int examples) =>
        Assert.Equal(Enumerable.Range(0, examples), devices.SelectMany(d => d).Order());
}
