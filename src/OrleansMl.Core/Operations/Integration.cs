using System.Reflection;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Operations;

/// <summary>A library that an application gets only with a package of its own (ADR 0045). Check it before a method that uses its types runs.</summary>
public sealed class Integration
{
    private readonly string _subject;
    private readonly string _package;
    private readonly Lazy<bool> _isInstalled;

    private Integration(string subject, string package, params string[] assemblies)
    {
        _subject = subject;
        _package = package;
        _isInstalled = new(() => Array.TrueForAll(assemblies, CanLoad));
    }

    public static Integration Kafka { get; } = new("Kafka", "Kafka", "Confluent.Kafka");

    public static Integration Nats { get; } = new("NATS", "Nats", "NATS.Client.JetStream");

    public static Integration Aws { get; } = new("S3", "Aws", "AWSSDK.S3", "AWSSDK.SecurityToken");

    public static Integration Azure { get; } =
        new(
            "Azure Blob Storage or Microsoft Entra",
            "Azure",
            "Azure.Storage.Blobs",
            "Azure.Identity"
        );

    public static Integration SqlServer { get; } =
        new("SQL Server", "SqlServer", "Microsoft.Data.SqlClient");

    public static Integration MySql { get; } = new("MySQL", "MySql", "MySqlConnector");

    public static Integration Excel { get; } =
        new("Excel workbooks", "Excel", "DocumentFormat.OpenXml");

    /// <summary>The error message if the library is missing; otherwise null.</summary>
    public string? Problem =>
        _isInstalled.Value
            ? null
            : $"To use {_subject}, add the NuGet package OrleansMl.{_package} to the application.";

    /// <exception cref="InvalidInputException">The library is missing.</exception>
    public void Require()
    {
        if (Problem is { } problem)
            throw new InvalidInputException(problem);
    }

    /// <summary>Runs code that uses the library. As a separate method, that code is compiled only after the check.</summary>
    /// <exception cref="InvalidInputException">The library is missing.</exception>
    public T Use<T>(Func<T> use)
    {
        ArgumentNullException.ThrowIfNull(use);
        Require();
        return use();
    }

    private static bool CanLoad(string name)
    {
        try
        {
            Assembly.Load(name);
            return true;
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }
}
