package catalog

import "slices"

// systemColumns are those that every table has, with the numbers from -1 down.
var systemColumns = []string{"ctid", "xmin", "cmin", "xmax", "cmax", "tableoid"}

// SystemColumnNum returns the number of the system column with a name, or 0.
func SystemColumnNum(name string) int16 { return int16(-1 - slices.Index(systemColumns, name)) }

// ColumnName returns the name of a column, which may be a system column. It returns "" where the relation has none with the number.
func (r *Relation) ColumnName(num int16) string {
	if c := r.ColumnByNum(num); c != nil && !c.Dropped {
		return c.Name
	} else if num < 0 && int(-num) <= len(systemColumns) && r.Stored() {
		return systemColumns[-1-num]
	}
	return ""
}

// ColumnNums returns the numbers of all columns of a relation, with its system columns.
func (r *Relation) ColumnNums() (nums []int16) {
	for num := int16(-len(systemColumns)); int(num) <= len(r.Columns); num++ {
		if r.ColumnName(num) != "" {
			nums = append(nums, num)
		}
	}
	return nums
}
