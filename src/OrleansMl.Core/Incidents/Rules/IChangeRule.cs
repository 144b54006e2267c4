namespace OrleansMl.Core.Incidents.Rules;

/// <summary>Finds a fault of a column's values themselves.</summary>
internal interface IChangeRule
{
    Incident? Find(ColumnChange change);
}
