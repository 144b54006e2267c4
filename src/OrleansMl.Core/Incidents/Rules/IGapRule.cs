namespace OrleansMl.Core.Incidents.Rules;

/// <summary>Finds a fault that leaves a column's other values intact. An incident's <see cref="Incident.Value"/> is hidden from the change rules.</summary>
internal interface IGapRule
{
    Incident? Find(ColumnValues values);
}
