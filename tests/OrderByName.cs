using OrleansMl.Tests;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer(typeof(OrderByName))]
[assembly: TestClassOrderer(typeof(OrderByName))]
[assembly: TestMethodOrderer(typeof(OrderByName))]
[assembly: TestCaseOrderer(typeof(OrderByName))]

namespace OrleansMl.Tests;

/// <summary>
/// Starts tests in the order of their names. xUnit's default order differs between checkouts, so a failure
/// of tests that share a silo could not be reproduced elsewhere.
/// </summary>
public sealed class OrderByName
    : ITestCollectionOrderer,
        ITestClassOrderer,
        ITestMethodOrderer,
        ITestCaseOrderer
{
    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection => Sort(testCollections, each => each.TestCollectionDisplayName);

    public IReadOnlyCollection<T?> OrderTestClasses<T>(IReadOnlyCollection<T?> testClasses)
        where T : notnull, ITestClass => Sort(testClasses, each => each?.TestClassName);

    public IReadOnlyCollection<T?> OrderTestMethods<T>(IReadOnlyCollection<T?> testMethods)
        where T : notnull, ITestMethod => Sort(testMethods, each => each?.MethodName);

    public IReadOnlyCollection<T> OrderTestCases<T>(IReadOnlyCollection<T> testCases)
        where T : notnull, ITestCase => Sort(testCases, each => each.TestCaseDisplayName);

    private static T[] Sort<T>(IEnumerable<T> tests, Func<T, string?> name) =>
        [.. tests.OrderBy(name, StringComparer.Ordinal)];
}
